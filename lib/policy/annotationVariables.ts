import { annotations, labels, prefix } from "../contract/names.ts";
import { candidateKind } from "../inject/agentOptions.ts";
import { otherPort, portNames, standardPorts } from "../inject/corePorts.ts";
import { injectionVariables } from "../inject/injectionSettings.ts";
import { mostReserved, saneAmounts, type SaneAmounts } from "../inject/resources/saneAmounts.ts";
import { settingsByVariable } from "../contract/settings/readSettings.ts";
import { type PolicyVariable, quote } from "./CelTemplate.ts";
import { policySettings } from "./policySettings.ts";

/** An annotation that configures the agent, as an optional text in its clean spelling. */
export const annotated = (name: string): string => `variables.given[?${quote(name)}]`;

export const isValidator = `variables.labels[?${quote(labels.nodeType)}].orValue('').lowerAscii() == 'validator'`;

/** The annotations with an amount, and the amounts that make sense. */
export const amountAnnotations: readonly (readonly [string, SaneAmounts])[] = [
  [annotations.agentCpuRequest, saneAmounts.cpuRequest],
  [annotations.agentMemoryRequest, saneAmounts.memoryRequest],
  [annotations.agentMemoryLimit, saneAmounts.memoryLimit],
];

const list = (names: readonly string[]): string => `[${names.map(quote).join(", ")}]`;

export const isSane = (value: string, { least, most }: SaneAmounts): string =>
  `!quantity(${value}).isLessThan(quantity('${least}'))` +
  (most === undefined ? "" : ` && !quantity(${value}).isGreaterThan(quantity('${most}'))`);

/** What `isReservable` does, for the pod's QoS class. */
export const keepsLimit = (value: string, resource: keyof typeof mostReserved): string =>
  `(variables.quality != 'Guaranteed' || !quantity(${value}).isGreaterThan(quantity('${mostReserved[resource]}')))`;

const words = list([
  annotations.reload,
  annotations.dropPeers,
  annotations.readiness,
  annotations.logLevel,
  annotations.candidate,
]);

const amounts = list(amountAnnotations.map(([name]) => name));

const binaryUnit = "value.substring(0, size(value) - 1).upperAscii() + 'i'";

/** What `readAgentOptions` does: cleans the spelling of our annotations, and drops amounts that make no sense. */
export const annotationVariables: readonly PolicyVariable[] = [
  {
    name: "spelled",
    expression:
      `variables.annotations.transformMap(name, typed, name.startsWith(${quote(prefix)}), [typed.trim()].map(value, ` +
      `name in ${words} ? value.lowerAscii() : name in ${amounts} && value.matches('[KMGTPEkmgtpe][Ii]$') ? ${binaryUnit} : value)[0])`,
  },
  {
    name: "slips",
    expression: amountAnnotations
      .map(
        ([name, sane]) =>
          `[${quote(name)}].filter(name, name in variables.spelled && [variables.spelled[name]].exists(value, ` +
          `${policySettings.cpuRequest.valid} && !(${isSane("value", sane)})))`,
      )
      .join(" + "),
  },
  {
    name: "given",
    expression: "variables.spelled.transformMap(name, value, !(name in variables.slips), value)",
  },
];

/** The first TCP port of this name in these containers, or '' (as in corePorts.ts). */
const findPort = (containers: string, name: string): string =>
  `(${containers}.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == ${quote(name)} && ` +
  "p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) + [''])[0]";

function declaresStandard(which: "http" | "peer"): string {
  const { other, annotation } = otherPort[which];
  return (
    `${annotated(annotation)}.orValue('') != '${standardPorts[which]}' && ` +
    `object.spec.containers.exists(c, c.?ports.orValue([]).exists(p, p.containerPort == ${standardPorts[which]} && ` +
    `p.?protocol.orValue('TCP') == 'TCP' && !(p.?name.orValue('') in ${list([portNames.chart[other], portNames.validator[other]])})))`
  );
}

const declaredPort = (which: "http" | "peer"): string =>
  `([${findPort("object.spec.containers", portNames.chart[which])}, ${declaresStandard(which)} ? '' : ${findPort("variables.withPeerPort", portNames.validator[which])}]` +
  `.filter(port, port != '') + ['']).map(port, port == '${standardPorts[which]}' ? '' : port)[0]`;

/** What `corePortsOf` does, given the expressions for the default ports. */
export function corePortVariables(defaultHttp: string, defaultPeer: string): readonly PolicyVariable[] {
  const [http, peer] = [annotations.coreHttpPort, annotations.corePeerPort].map(annotated);
  return [
    {
      name: "withPeerPort",
      expression: `object.spec.containers.filter(own, ${isValidator} && ${findPort("[own]", portNames.validator.peer)} != '')`,
    },
    { name: "declaredHttp", expression: declaredPort("http") },
    { name: "declaredPeer", expression: declaredPort("peer") },
    {
      name: "coreHttpPort",
      expression: `${http}.orValue(variables.declaredHttp in ['', ${peer}.orValue(variables.declaredPeer != '' ? variables.declaredPeer : ${defaultPeer})] ? ${defaultHttp} : variables.declaredHttp)`,
    },
    {
      name: "corePeerPort",
      expression: `${peer}.orValue(variables.declaredPeer in ['', variables.coreHttpPort] ? ${defaultPeer} : variables.declaredPeer)`,
    },
  ];
}

/** A sentence for each annotation under our prefix that is wrong, unknown, or contradicts another setting. */
export function invalidAnnotations(): string {
  const kinds = settingsByVariable(injectionVariables);
  const rules = [
    ...Object.values(policySettings).flatMap(({ key, annotation, valid }) =>
      annotation && valid ? [{ annotation, valid, allowed: kinds[key]?.kind.allowed }] : [],
    ),
    {
      annotation: annotations.candidate,
      valid: "value in ['true', 'false']",
      allowed: candidateKind.allowed,
    },
  ];
  const isValid = rules.map(({ annotation, valid }) => `name == ${quote(annotation)} ? ${valid} : `).join("");
  const others = list([annotations.injectedVersion, annotations.advertiseAddress]);
  const fixes = rules.map(
    ({ annotation, allowed }) => `${quote(annotation)}: ${quote(` must be ${allowed}`)}`,
  );
  const known = rules.map(({ annotation }) => annotation.slice(prefix.length)).join(", ");
  const unknown = quote(` is unknown; after ${prefix} there can be ${known}`);
  const ports = ["coreHttpPort", "corePeerPort", "healthPort"] as const;
  const clashes = ports.map((port) => {
    const rest = ports.filter((other) => other !== port).map((other) => `variables.${other}`);
    const sentence = `${annotations[port]} must differ from the other ports of Core and the agent`;
    return `(${annotated(annotations[port])}.hasValue() && variables.${port} in [${rest.join(", ")}] ? [${quote(sentence)}] : [])`;
  });
  const [request, limit] = [annotations.agentMemoryRequest, annotations.agentMemoryLimit].map(annotated);
  const tooMuch = quote(`${annotations.agentMemoryRequest} must be at most the limit`);
  return [
    `variables.given.filter(name, [variables.given[name]].exists(value, !(${isValid}name in ${others})))` +
      `.map(name, name + {${fixes.join(", ")}}[?name].orValue(${unknown}))`,
    ...clashes,
    `(${limit}.hasValue() && [${request}.orValue('0'), ${limit}.value()].all(value, isQuantity(value)) && quantity(${request}.orValue('0')).isGreaterThan(quantity(${limit}.value())) ? [${tooMuch}] : [])`,
  ].join(" + ");
}
