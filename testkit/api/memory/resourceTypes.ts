import { UnknownKindError } from "../../../lib/kube/ApiError.ts";
import { resourceNames } from "../../../lib/kube/http/resourcePath.ts";
import { refusals } from "./refusals.ts";

/** One kind that the in-memory API serves. */
export interface ResourceType {
  readonly apiVersion: string;
  readonly kind: string;
  /** The resource name in URL paths. */
  readonly plural: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  /** The required name format: a DNS label, a DNS subdomain, or any valid path segment. */
  readonly names: "label" | "subdomain" | "segment";
  /** `status` is writable only through a subresource. */
  readonly hasStatus: boolean;
  /** `metadata.generation` counts changes outside metadata and status. */
  readonly hasGeneration: boolean;
  /** An update without a resourceVersion is refused. */
  readonly needsVersion: boolean;
  /** Defined by a CustomResourceDefinition, so it does not support strategic merge patches. */
  readonly custom: boolean;
}

type Traits = Partial<ResourceType>;

function type(apiVersion: string, kind: string, traits: Traits = {}): ResourceType {
  const plural = resourceNames[kind];
  if (plural === undefined) throw new Error(`no path is known for ${kind}`);
  const usual = { namespaced: true, shortNames: [], names: "subdomain", custom: false } as const;
  const flags = { hasStatus: false, hasGeneration: false, needsVersion: false };
  return { apiVersion, kind, plural, ...usual, ...flags, ...traits };
}

const clusterWide = { namespaced: false } as const;

const controlled = { hasStatus: true, hasGeneration: true } as const;

const configuration = { namespaced: false, hasGeneration: true, needsVersion: true } as const;

const rights = { names: "segment" } as const;

const apps = "apps/v1";

const rbac = "rbac.authorization.k8s.io/v1";

const admission = "admissionregistration.k8s.io/v1";

/** Every kind that this project uses, with its specific behavior on a real 1.37 server. */
export const resourceTypes: readonly ResourceType[] = [
  type("v1", "ConfigMap", { shortNames: ["cm"] }),
  type("v1", "Event", { shortNames: ["ev"] }),
  type("v1", "LimitRange", { shortNames: ["limits"] }),
  type("v1", "ResourceQuota", { hasStatus: true, shortNames: ["quota"] }),
  type("v1", "Namespace", {
    ...clusterWide,
    names: "label",
    hasStatus: true,
    needsVersion: true,
    shortNames: ["ns"],
  }),
  type("v1", "Node", { ...clusterWide, hasStatus: true, shortNames: ["no"] }),
  type("v1", "Pod", { ...controlled, shortNames: ["po"] }),
  type("v1", "Secret"),
  type("v1", "Service", { names: "label", hasStatus: true, shortNames: ["svc"] }),
  type("v1", "ServiceAccount", { shortNames: ["sa"] }),
  type(apps, "Deployment", { ...controlled, shortNames: ["deploy"] }),
  type(apps, "ReplicaSet", { ...controlled, shortNames: ["rs"] }),
  type(apps, "StatefulSet", { ...controlled, shortNames: ["sts"] }),
  type("batch/v1", "Job", controlled),
  type("discovery.k8s.io/v1", "EndpointSlice", { hasGeneration: true }),
  type("coordination.k8s.io/v1", "Lease", { needsVersion: true }),
  type("networking.k8s.io/v1", "NetworkPolicy", { hasGeneration: true, shortNames: ["netpol"] }),
  type("policy/v1", "PodDisruptionBudget", { ...controlled, needsVersion: true, shortNames: ["pdb"] }),
  type(rbac, "Role", rights),
  type(rbac, "RoleBinding", rights),
  type(rbac, "ClusterRole", { ...clusterWide, ...rights }),
  type(rbac, "ClusterRoleBinding", { ...clusterWide, ...rights }),
  type(admission, "MutatingWebhookConfiguration", configuration),
  type(admission, "ValidatingAdmissionPolicy", { ...configuration, hasStatus: true }),
  type(admission, "ValidatingAdmissionPolicyBinding", configuration),
  type("apiextensions.k8s.io/v1", "CustomResourceDefinition", {
    ...configuration,
    hasStatus: true,
    shortNames: ["crd", "crds"],
  }),
  type("stellar.org/v1alpha1", "StellarNode", {
    ...controlled,
    needsVersion: true,
    custom: true,
    shortNames: ["sn"],
  }),
];

const types = new Map(resourceTypes.map((type) => [`${type.apiVersion} ${type.kind}`, type]));

/** Throws the server's 404 for a kind that is not served, and UnknownKindError for one that no client can ask for. */
export function findResourceType({
  apiVersion,
  kind,
}: {
  readonly apiVersion: string;
  readonly kind: string;
}): ResourceType {
  const type = types.get(`${apiVersion} ${kind}`);
  if (type) return type;
  throw Object.hasOwn(resourceNames, kind) ? refusals.notServed() : new UnknownKindError(kind);
}

/** A parsed API path. */
export interface ResourcePath {
  readonly type: ResourceType;
  readonly namespace?: string;
  /** Absent for a collection. */
  readonly name?: string;
  readonly subresource?: string;
}

/** The inverse of lib/kube/resourcePath. Returns undefined unless the path names a served resource. */
export function parseResourcePath(pathname: string): ResourcePath | undefined {
  const [root, ...segments] = pathname.split("/").slice(1).map(decodeURIComponent);
  const groupLength = root === "api" ? 1 : root === "apis" ? 2 : 0;
  if (groupLength === 0) return undefined;
  const apiVersion = segments.slice(0, groupLength).join("/");
  const rest = segments.slice(groupLength);
  // `namespaces/NAME` is a Namespace itself, and `namespaces/NAME/status` its subresource.
  const inside = rest[0] === "namespaces" && rest.length > 2 && find(apiVersion, rest[2]) !== undefined;
  const [plural, name, subresource, ...more] = inside ? rest.slice(2) : rest;
  const type = find(apiVersion, plural);
  if (!type || more.length > 0 || (inside && !type.namespaced)) return undefined;
  return {
    type,
    ...(inside && rest[1] !== undefined && { namespace: rest[1] }),
    ...(name !== undefined && { name }),
    ...(subresource !== undefined && { subresource }),
  };
}

function find(apiVersion: string, plural: string | undefined) {
  return resourceTypes.find((type) => type.apiVersion === apiVersion && type.plural === plural);
}
