import type { KubeObject } from "../../../../lib/kube/KubeObject.ts";
import type { WatchEvent } from "../../../../lib/kube/KubeApi.ts";

/** Formats object events as `ADDED name`. */
export function changes(events: readonly WatchEvent<KubeObject>[]): string[] {
  return events.flatMap((event) =>
    event.type === "BOOKMARK" || event.type === "ENDED"
      ? []
      : [`${event.type} ${event.object.metadata.name ?? ""}`],
  );
}
