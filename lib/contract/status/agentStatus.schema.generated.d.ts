import type { ErrorObject } from "ajv";
import type { AgentStatus } from "./AgentStatus.ts";

declare const validate: {
  (data: unknown): data is AgentStatus;
  errors?: ErrorObject[] | null;
};
export default validate;
