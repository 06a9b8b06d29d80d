import type { InjectionSettings } from "./injectionSettings.ts";

export type SidecarDecision =
  | { readonly mode: "container" | "native"; readonly warning?: string }
  | { readonly mode: "none"; readonly detail: string };

/** The first minor version of Kubernetes with native sidecars by default (KEP-753). */
const firstNative = 29;

/**
 * The first version in which all nodes support them: kubelets may be three minor versions older (Kubernetes version
 * skew policy).
 */
const nativeOnAllNodes = firstNative + 3;

/**
 * Decides how the agent runs. In pods that run forever it is an ordinary container, because a native sidecar whose
 * image can't be pulled would stop Core from starting. In pods that complete it is a native sidecar, because an
 * ordinary container would keep them running.
 */
export function decideSidecar(
  wanted: InjectionSettings["sidecarMode"],
  restartPolicy: string | null | undefined,
  serverMinor: number,
): SidecarDecision {
  const ends = restartPolicy === "Never" || restartPolicy === "OnFailure";
  const mode = wanted === "auto" ? (ends ? "native" : "container") : wanted;
  const needed = wanted === "auto" ? nativeOnAllNodes : firstNative;
  if (mode === "native" && serverMinor < needed)
    return {
      mode: "none",
      detail: `a native sidecar (restartPolicy ${restartPolicy ?? "Always"}, sidecar mode ${wanted}) needs Kubernetes 1.${needed}, this is 1.${serverMinor}`,
    };
  if (mode === "container" && ends)
    return {
      mode,
      warning: `the peer agent is an ordinary container, so this pod (restartPolicy ${restartPolicy}) never completes`,
    };
  return { mode };
}
