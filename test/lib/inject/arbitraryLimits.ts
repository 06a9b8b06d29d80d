import * as fc from "fast-check";

const cpu = ["10m", "25m", "50m", "100m", "200m", "250m", "400m", "500m", "1", "2", "4"];
const memory = ["16Mi", "32Mi", "64Mi", "90Mi", "128Mi", "200Mi", "256Mi", "512Mi", "1Gi", "2Gi", "4Gi"];
const storage = ["10Mi", "32Mi", "64Mi", "100Mi", "128Mi", "256Mi", "512Mi", "1Gi", "2Gi", "4Gi", "8Gi"];
const scales = { cpu, memory, "ephemeral-storage": storage };

type Resource = keyof typeof scales;
type Quantities = Record<string, string>;

const maybe = <T>(arbitrary: fc.Arbitrary<T>, frequency = 2): fc.Arbitrary<T | undefined> =>
  fc.option(arbitrary, { nil: undefined, freq: frequency });

/** Steps of a scale in ascending order, as the server requires for the minimum, defaults and maximum. */
function steps(count: number, from = 0, to = 10): fc.Arbitrary<readonly number[]> {
  return fc
    .array(fc.integer({ min: from, max: to }), { minLength: count, maxLength: count })
    .map((all) => all.toSorted((a, b) => a - b));
}

function put(into: Quantities, name: string, scale: readonly string[], step: number | undefined): void {
  const quantity = step === undefined ? undefined : scale[step];
  if (quantity !== undefined) into[name] = quantity;
}

const resourceNames: fc.Arbitrary<Resource> = fc.constantFrom(
  "cpu",
  "cpu",
  "memory",
  "memory",
  "ephemeral-storage",
);

const resources = fc
  .uniqueArray(
    fc.tuple(
      resourceNames,
      fc.constantFrom("both", "both", "equal", "equal", "request", "limit"),
      steps(2, 2, 8),
    ),
    { selector: ([name]) => name, maxLength: 3 },
  )
  .map((all) => {
    const [requests, limits]: [Quantities, Quantities] = [{}, {}];
    for (const [name, form, [low = 0, high = 0]] of all) {
      if (form !== "limit") put(requests, name, scales[name], form === "equal" ? high : low);
      if (form !== "request") put(limits, name, scales[name], high);
    }
    return { requests, limits };
  });

const rangeItem = fc
  .record({
    type: fc.constantFrom("Container", "Container", "Pod"),
    all: fc.uniqueArray(
      fc.record({
        name: resourceNames,
        order: steps(4),
        parts: fc.subarray(["min", "defaultRequest", "default", "max"], { minLength: 1 }),
        ratio: maybe(fc.constantFrom("1", "2", "4", "10"), 4),
      }),
      { selector: ({ name }) => name, minLength: 1, maxLength: 2 },
    ),
  })
  .map(({ type, all }) => {
    const item: Record<string, Quantities> = {};
    for (const { name, order, parts, ratio } of all) {
      const [min = 0, low = 0, high = 0, max = 0] = order;
      // Pods have no defaults, and a high minimum or a low maximum rejects nearly all of them.
      const values = { min: Math.min(min, 4), defaultRequest: low, default: high, max: Math.max(max, 6) };
      for (const part of parts as (keyof typeof values)[]) {
        if (type === "Pod" && part.startsWith("default")) continue;
        put((item[part] ??= {}), name, scales[name], values[part]);
      }
      if (ratio !== undefined) (item["maxLimitRequestRatio"] ??= {})[name] = ratio;
    }
    return { type, ...item };
  });

const limitRange = fc
  .array(rangeItem, { minLength: 1, maxLength: 2 })
  .map((limits) => ({ apiVersion: "v1", kind: "LimitRange", spec: { limits } }));

const quota = fc
  .uniqueArray(
    fc.tuple(
      fc.constantFrom("requests.cpu", "limits.cpu", "cpu", "requests.memory", "limits.memory", "memory"),
      fc.integer({ min: 6, max: 10 }),
    ),
    { selector: ([name]) => name, minLength: 1, maxLength: 3 },
  )
  .map((all) => {
    const hard: Quantities = {};
    for (const [name, step] of all) put(hard, name, name.endsWith("cpu") ? cpu : memory, step);
    return { apiVersion: "v1", kind: "ResourceQuota", spec: { hard } };
  });

/** LimitRanges and ResourceQuotas of one namespace; the server may refuse some of them. */
export const arbitraryLimits = fc
  .record({ range: maybe(limitRange, 4), quota: maybe(quota, 2) })
  .map((drawn) => [drawn.range, drawn.quota].filter((one) => one !== undefined));

/** Validators with all combinations of container resources. Some also have pod-level resources. */
export const arbitraryDemands = fc
  .record({
    containers: fc.array(resources, { minLength: 1, maxLength: 3 }),
    equal: fc.boolean(),
    init: fc.array(fc.tuple(resources, fc.boolean()), { maxLength: 2 }),
    whole: maybe(
      fc.oneof(
        resources,
        fc.constant({}),
        fc.constant({ requests: { cpu: "4" } }),
        fc.constant({ limits: { memory: "8Gi" } }),
      ),
      3,
    ),
    restartPolicy: fc.constantFrom("Always", "Always", "Never"),
  })
  .map(({ containers, equal, init, whole, restartPolicy }) => {
    const [first] = containers;
    return {
      spec: {
        restartPolicy,
        containers: containers.map((one, index) => ({
          name: `c${index}`,
          image: "core",
          resources: equal ? first : one,
        })),
        initContainers: init.map(([one, sidecar], index) => ({
          name: `i${index}`,
          image: "core",
          resources: equal ? first : one,
          ...(sidecar ? { restartPolicy: "Always" } : {}),
        })),
        ...(whole === undefined ? {} : { resources: whole }),
      },
    };
  });
