type Fields = Readonly<Record<string, unknown>>;

/** Normalizes a created pod: sorts its volumes, and drops values that are random or depend on its name or namespace. */
export function comparablePod(pod: object): unknown {
  const text = JSON.stringify(pod).replaceAll(/kube-api-access-[a-z0-9]+/g, "kube-api-access");
  const { metadata, spec, status } = JSON.parse(text) as { metadata: Fields; spec: Fields; status: Fields };
  const volumes = [...((spec["volumes"] ?? []) as readonly { readonly name: string }[])];
  volumes.sort((a, b) => a.name.localeCompare(b.name));
  const { labels, annotations } = metadata;
  return { labels, annotations, qosClass: status["qosClass"], spec: { ...spec, volumes } };
}
