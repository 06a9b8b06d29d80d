import { isTroubled, type Link, type Network, type Validator, validatorStates } from "./Fleet.ts";
import { chooseLabels, groupOf, layOutRing, type Place, type Ring, shorten } from "./layOutRing.ts";
import { type Markup, markup } from "./Markup.ts";

/** Width of a letter in pixels, at the font size in map.css. */
const letter = 7;

/** Distance from a validator to its label. */
const labelDistance = 21;

/** With up to this many validators, labels are horizontal and include the namespace. */
const few = 12;

/**
 * How far lines bend toward the center: 0 is through it, 1 is straight. In a large ring, more bend keeps the lines of
 * neighbors apart.
 */
const straightness = { few: 0.8, many: 0.3 };

/** Above these counts, lines are thinner. */
const manyValidators = 24;
const manyMissing = 100;

/** The rotation in degrees, and whether text at this angle would be upside down. */
function turn(angle: number): { readonly degrees: number; readonly isLeft: boolean } {
  const isLeft = Math.cos(angle) < -1e-9;
  return { degrees: Math.round((angle * 1800) / Math.PI) / 10 + (isLeft ? 180 : 0), isLeft };
}

function round(value: number): number {
  return Math.round(value * 10) / 10;
}

function inward({ x, y, angle }: Place, distance: number): string {
  return `${round(x - distance * Math.cos(angle))} ${round(y - distance * Math.sin(angle))}`;
}

/** Joins lines into one path, so that thousands of lines need only one element. */
function pathOf(links: readonly Link[], { places }: Ring): string {
  const straight = places.length > few ? straightness.many : straightness.few;
  const curves = links.flatMap(([from, to]) => {
    const [a, b] = [places[from], places[to]];
    if (!a || !b) return [];
    const bend = `${round(((a.x + b.x) / 2) * straight)} ${round(((a.y + b.y) / 2) * straight)}`;
    return [`M${inward(a, 9)}Q${bend} ${inward(b, 9)}`];
  });
  return curves.join("");
}

/** A validator's mark, drawn at the origin, for the ring and the legend. Shape and color show its state. */
export function drawMark(state: Validator["state"], width: number): Markup {
  const isUpright = isTroubled(state);
  const [thickness, length] = [
    isUpright ? Math.max(width, 7) : width,
    isUpright ? Math.max(width + 4, 20) : Math.max(width, 12),
  ];
  return markup("rect", {
    class: state,
    x: isUpright ? -6 : -length / 2,
    y: -thickness / 2,
    width: length,
    height: thickness,
    rx: thickness / 2,
  });
}

function drawValidator(validator: Validator, place: Place, { spacing }: Ring, isChosen: boolean): Markup {
  const { id, core, leads, state } = validator;
  const width = Math.min(14, Math.max(2.6, round(spacing * 0.66)));
  const title = `${id}: ${core}${leads ? ", its agent publishes the list" : ""}`;
  const reach = Math.max(4, Math.min(spacing, 30));
  return markup(
    "g",
    {
      class: isChosen ? "validator chosen" : "validator",
      "data-validator": id,
      transform: `translate(${round(place.x)} ${round(place.y)}) rotate(${round((place.angle * 180) / Math.PI)})`,
    },
    markup("title", {}, title),
    // A mark may be only three pixels wide, so the pointer target is larger.
    markup("rect", { class: "reach", x: -14, y: round(-reach / 2), width: 34, height: round(reach) }),
    drawMark(state, width),
  );
}

function drawLabel(text: string, place: Place, isLevel: boolean, state: string): Markup {
  const across = Math.cos(place.angle);
  if (isLevel) {
    const anchor = Math.abs(across) < 0.2 ? "middle" : across < 0 ? "end" : "start";
    const down = 4 + 5 * Math.sin(place.angle);
    const x = round(place.x + labelDistance * across);
    const y = round(place.y + labelDistance * Math.sin(place.angle) + down);
    return markup("text", { class: state, x, y, "text-anchor": anchor }, text);
  }
  const { degrees, isLeft } = turn(place.angle);
  const transform = `translate(${round(place.x)} ${round(place.y)}) rotate(${degrees})`;
  const x = isLeft ? -labelDistance : labelDistance;
  return markup("text", { class: state, transform, x, y: 4, "text-anchor": isLeft ? "end" : "start" }, text);
}

/** Each namespace or linked cluster as an arc outside of the labels, with its name where that fits. */
function drawNamespaces({ arcs }: Ring, radius: number): readonly Markup[] {
  return arcs.flatMap(({ name, start, end }) => {
    const inset = 3 / radius;
    const point = (angle: number): string =>
      `${round(radius * Math.cos(angle))} ${round(radius * Math.sin(angle))}`;
    const isLarge = end - start > Math.PI ? 1 : 0;
    const line = `M${point(start + inset)}A${radius} ${radius} 0 ${isLarge} 1 ${point(end - inset)}`;
    const letters = Math.floor(((end - start) * radius) / letter) - 2;
    const middle = (start + end) / 2;
    const isLow = Math.sin(middle) > 0;
    const degrees = round((middle * 180) / Math.PI + (isLow ? -90 : 90));
    const outside = radius + (isLow ? 16 : 7);
    const [x, y] = [round(outside * Math.cos(middle)), round(outside * Math.sin(middle))];
    const text = markup(
      "text",
      { class: "namespace", transform: `translate(${x} ${y}) rotate(${degrees})`, "text-anchor": "middle" },
      shorten(name || "outside", letters),
    );
    return [markup("path", { class: "namespace", d: line }), ...(letters >= 3 ? [text] : [])];
  });
}

function count(number: number, one: string, many: string): string {
  return `${number} ${number === 1 ? one : many}`;
}

/** Summarizes a network for the caption and for screen readers. */
export function describeNetwork({ connected, missing, validators }: Network): string {
  const are = (state: Validator["state"], what: string): readonly string[] => {
    const { length } = validators.filter((validator) => validator.state === state);
    return length === 0 ? [] : [`${count(length, "validator is", "validators are")} ${what}.`];
  };
  const lacks = [
    ...(missing.length > 0 ? [`${count(missing.length, "connection is", "connections are")} missing.`] : []),
    ...are("apart", "apart from the others"),
    ...are("unlisted", "not in the list"),
    ...are("suspended", "suspended"),
  ];
  const size = `${count(validators.length, "validator", "validators")} with ${count(connected.length, "connection", "connections")}.`;
  return [size, ...(lacks.length > 0 ? lacks : ["None is missing."])].join(" ");
}

/** The validators' names, including the namespace unless an arc shows it. */
function titlesOf({ validators }: Network, { arcs }: Ring): readonly string[] {
  const isOneGroup = new Set(validators.map(groupOf)).size < 2;
  const isLevel = validators.length <= few;
  return validators.map(({ id, leads, name }) => {
    const whole = isOneGroup || (arcs.length > 0 && !isLevel) ? name : id;
    return `${shorten(whole, isLevel ? 24 : undefined)}${leads ? " ★" : ""}`;
  });
}

/** Draws all connections, then redraws the chosen validator's connections on top. */
function drawLines(
  { connected, missing, validators }: Network,
  ring: Ring,
  chosen: number,
): readonly Markup[] {
  const draw = (name: string, links: readonly Link[]): Markup =>
    markup("path", { class: name, d: pathOf(links, ring) });
  const isOwn = (link: Link): boolean => link.includes(chosen);
  return [
    draw(validators.length > manyValidators ? "connected dense" : "connected", connected),
    draw(missing.length > manyMissing ? "missing dense" : "missing", missing),
    draw("connected own", connected.filter(isOwn)),
    draw("missing own", missing.filter(isOwn)),
  ];
}

interface NetworkDrawing {
  readonly width: number;
  readonly height: number;
  /** An `svg` element. */
  readonly drawing: Markup;
}

/**
 * Draws a network as a ring: a mark for each validator, gray lines for connections, and dashed lines for planned
 * connections that are missing. Highlights the connections of `chosenId`. Styled by map.css.
 */
export function drawNetwork(network: Network, chosenId?: string): NetworkDrawing {
  const { name, validators } = network;
  const ring = layOutRing(validators);
  const chosen = validators.findIndex(({ id }) => id === chosenId);
  const isLevel = validators.length <= few;
  const titles = titlesOf(network, ring);
  const labels = chooseLabels(network, ring, chosen);
  const outside = ring.radius + labelDistance + letter * Math.max(0, ...titles.map((title) => title.length));
  const arcs = isLevel ? [] : drawNamespaces(ring, round(outside + 2));
  const across = Math.ceil(outside + (arcs.length > 0 ? 24 : 4));
  // Horizontal labels need little space above and below.
  const levels = isLevel ? ring.places.map(({ y }) => y) : [38 - across, across - 38];
  const top = Math.floor(Math.min(...levels) - 38);
  const [width, height] = [2 * across, Math.ceil(Math.max(...levels) + 38 - top)];
  const attributes = {
    class: chosen < 0 ? "map" : "map focused",
    viewBox: `${-across} ${top} ${width} ${height}`,
    width,
    height,
    role: "img",
    "aria-label": `${name}: ${describeNetwork(network)}`,
  };
  const marks = validators.flatMap((validator, index) => {
    const place = ring.places[index];
    return place ? [drawValidator(validator, place, ring, index === chosen)] : [];
  });
  const texts = [...labels].flatMap((index) => {
    const [place, title = "", validator] = [ring.places[index], titles[index], validators[index]];
    return place && validator ? [drawLabel(title, place, isLevel, validator.state)] : [];
  });
  const drawing = markup("svg", attributes, ...drawLines(network, ring, chosen), ...arcs, ...marks, ...texts);
  return { width, height, drawing };
}

/** The legend for marks and lines. Each entry has a 34 by 16 drawing. */
export function drawLegend(networks: readonly Network[]): readonly (readonly [Markup, string])[] {
  const states = new Set(networks.flatMap(({ validators }) => validators.map(({ state }) => state)));
  const line = (name: string): Markup => markup("path", { class: name, d: "M2 8H32" });
  const draw = (content: Markup): Markup =>
    markup(
      "svg",
      { class: "map", width: 34, height: 16, viewBox: "0 0 34 16", "aria-hidden": "true" },
      content,
    );
  const marks = Object.entries(validatorStates).flatMap(([state, words]) => {
    const known = [...states].find((one) => one === state);
    const at = { transform: "translate(17 8)" };
    return known ? [[draw(markup("g", at, drawMark(known, 12))), words] as const] : [];
  });
  return [
    ...marks,
    [draw(line("connected")), "connected"],
    [draw(line("missing")), "should be connected"],
    [draw(markup("text", { x: 17, y: 12, "text-anchor": "middle" }, "★")), "its agent publishes the list"],
  ];
}
