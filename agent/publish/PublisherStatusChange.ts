import type { PublisherStatus } from "../../lib/contract/status/AgentStatus.ts";

/** Fields to change. Undefined removes a field. */
export type PublisherStatusChange = {
  readonly [Field in keyof PublisherStatus]: PublisherStatus[Field] | undefined;
};
