import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { Secret } from "../../lib/kube/KubeObject.ts";
import { tokenSeconds } from "../api/kubeconfigText.ts";

/** Plays kube-controller-manager's token controller in one namespace. Unlike its tokens, these expire. */
export async function fillTokenSecrets(api: KubeApi, namespace: string, signal: AbortSignal): Promise<void> {
  const secrets = { apiVersion: "v1", kind: "Secret", namespace };
  for (const { data, metadata } of (await api.list<Secret>(secrets, { signal })).items) {
    const account = metadata.annotations?.["kubernetes.io/service-account.name"];
    if (account === undefined || data?.token) continue;
    const request = { expirationSeconds: tokenSeconds };
    const { token } = await api.createToken({ namespace, name: account }, request, { signal });
    const body = { data: { token: Buffer.from(token).toString("base64") } };
    await api.patch({ ...secrets, name: metadata.name ?? "" }, { type: "merge", body }, { signal });
  }
}
