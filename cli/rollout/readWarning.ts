import { observe } from "../cluster/observe.ts";
import { type ClusterEvent, eventTime } from "../cluster/podEvents.ts";
import type { RolloutContext } from "./RolloutApi.ts";

/** The last Event about an object if that is a warning, such as a controller's FailedCreate. */
export async function readWarning(
  { namespace, uid }: { readonly namespace: string; readonly uid: string },
  { api, signal }: RolloutContext,
): Promise<string | undefined> {
  const collection = {
    apiVersion: "v1",
    kind: "Event",
    namespace,
    fieldSelector: `involvedObject.uid=${uid}`,
  };
  const listed = await observe(api.list<ClusterEvent>(collection, { signal }));
  const events = listed.state === "seen" ? listed.value.items : [];
  // Times have whole seconds, so a warning wins against an Event of the same second.
  const order = (event: ClusterEvent): string => `${eventTime(event).slice(0, 19)} ${event.type}`;
  const last = events
    .filter(({ involvedObject }) => involvedObject.uid === uid)
    .toSorted((one, other) => order(one).localeCompare(order(other)))
    .at(-1);
  return last?.type === "Warning" ? `${last.reason}: ${last.message?.slice(0, 500)}` : undefined;
}
