import { callServer } from "../../testkit/api/control-plane/callServer.ts";
import type { ControlPlane } from "../../testkit/api/control-plane/useControlPlane.ts";

/** A request's attributes, as the authorizer sees them. */
export interface Access {
  readonly verb: string;
  readonly group: string;
  /** `resource` or `resource/subresource`. */
  readonly resource: string;
  readonly namespace?: string;
  readonly name?: string;
}

interface Rule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames?: readonly string[];
}

/** A namespace where no tested account has a role, so only cluster-wide rights apply. */
const plain = "kube-node-lease";

/** Returns the accesses that the API server grants to this token, according to a SelfSubjectRulesReview. */
export async function allowedAccess(
  server: Pick<ControlPlane, "url" | "ca">,
  token: string,
  accesses: readonly Access[],
): Promise<readonly Access[]> {
  const rules = new Map<string, readonly Rule[]>();
  for (const namespace of new Set(accesses.map(({ namespace = plain }) => namespace)))
    rules.set(namespace, await readRules({ ...server, token }, namespace));
  return accesses.filter((access) =>
    rules.get(access.namespace ?? plain)?.some((rule) => grants(rule, access)),
  );
}

async function readRules(
  server: Pick<ControlPlane, "url" | "ca" | "token">,
  namespace: string,
): Promise<readonly Rule[]> {
  const path = "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews";
  const { status, text } = await callServer({
    ...server,
    method: "POST",
    path,
    body: { spec: { namespace } },
  });
  if (status !== 201) throw new Error(`${path}: ${status} ${text}`);
  const answer = JSON.parse(text) as {
    readonly status: { readonly incomplete: boolean; readonly resourceRules: readonly Rule[] };
  };
  if (answer.status.incomplete) throw new Error(`the server does not know all rights: ${text}`);
  return answer.status.resourceRules;
}

/** Matches a rule as RBAC does (Kubernetes 1.37, pkg/apis/rbac/v1/evaluation_helpers.go). */
function grants(rule: Rule, { verb, group, resource, name }: Access): boolean {
  const has = (values: readonly string[], ...wanted: readonly string[]): boolean =>
    values.includes("*") || wanted.some((value) => values.includes(value));
  const { resourceNames = [] } = rule;
  return (
    has(rule.verbs, verb) &&
    has(rule.apiGroups, group) &&
    has(rule.resources, resource, resource.replace(/^[^/]+(?=\/)/, "*")) &&
    (resourceNames.length === 0 || (name !== undefined && resourceNames.includes(name)))
  );
}
