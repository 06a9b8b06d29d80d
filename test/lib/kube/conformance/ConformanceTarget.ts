import type { KubeApi } from "../../../../lib/kube/KubeApi.ts";

/** An API with administrator access, and a namespace that only the suite uses. */
export interface ConformanceTarget {
  readonly api: KubeApi;
  /** Has a service account `default`. */
  readonly namespace: string;
  /** Makes the server discard the history of ConfigMaps. Absent if a test can't trigger that. */
  readonly expire?: () => Promise<void>;
  close(): Promise<void>;
}
