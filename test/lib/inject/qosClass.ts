import type { Pod } from "../../../lib/inject/Pod.ts";
import { podDemand, type QosClass, qosOfDemand } from "../../../lib/inject/resources/PodDemand.ts";

/** The QoS class of a pod on a server of this minor version, in a namespace without LimitRanges. */
export function qosClass(pod: Pod, minor = 37): QosClass {
  return qosOfDemand(podDemand(pod, [], minor));
}
