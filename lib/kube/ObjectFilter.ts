import { ChangeFilter } from "../runtime/ChangeFilter.ts";
import { keepFields, type KeptFields, type KeptValue } from "./keepFields.ts";
import type { KubeObject } from "./KubeObject.ts";
import { NamespaceUsage } from "./NamespaceUsage.ts";

/** An object that the program ignores. */
export interface DroppedObject {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** Why, as the end of a sentence. */
  readonly detail: string;
}

/** Number of dropped objects to remember, so that each is reported once. */
const remembered = 1_000;

/**
 * Reduces incoming objects to the fields the program reads. If an object is still too large, it is dropped, and
 * reported once until it fits again. The number and size of the objects per namespace are limited, so that a tenant
 * can't take memory that others need. Objects beyond a limit return when they are written after others were deleted, or
 * listed again. Objects of kinds without configured fields pass unchanged.
 */
export class ObjectFilter {
  readonly #fields: KeptFields;
  readonly #onDropped: (dropped: DroppedObject) => void;
  readonly #reported = new ChangeFilter();
  /** By kind and namespace. */
  readonly #usage = new Map<string, NamespaceUsage>();

  constructor(fields: KeptFields, onDropped: (dropped: DroppedObject) => void) {
    this.#fields = fields;
    this.#onDropped = onDropped;
  }

  /** Undefined if the object is dropped. */
  cut<T extends KubeObject>(object: T): T | undefined {
    const known = Object.hasOwn(this.#fields, object.kind) ? this.#fields[object.kind] : undefined;
    if (!known) return object;
    const { apiVersion, kind } = object;
    const reduce = (fields: KeptValue): readonly [T, number] => {
      const reduced = { ...(keepFields(object, fields) as object), apiVersion, kind } as T;
      return [reduced, JSON.stringify(reduced).length];
    };
    const usual = reduce(known.fields);
    const fewer = usual[1] > known.characters ? known.fallback?.(object) : undefined;
    const [kept, characters] = fewer ? reduce(fewer) : usual;
    if (characters > known.characters) {
      this.gone(object);
      this.drop(object, `the fields in use have more than ${known.characters} characters`);
      return undefined;
    }
    if (!this.#fits(object, characters)) return undefined;
    this.#reported.forget(keyOf(object));
    return kept;
  }

  /** The object was deleted. */
  gone(object: KubeObject): void {
    this.#usage.get(placeOf(object))?.release(object.metadata.name ?? "");
  }

  /** A new list of this kind starts. */
  listing(kind: string): void {
    for (const place of this.#usage.keys()) if (place.startsWith(`${kind} `)) this.#usage.delete(place);
  }

  /** Reports each key once. */
  drop(object: KubeObject, detail: string, key = keyOf(object)): void {
    if (this.#reported.has(key)) return;
    if (this.#reported.size >= remembered) this.#reported.clear();
    this.#reported.changed(key);
    const { kind, metadata } = object;
    this.#onDropped({ kind, namespace: metadata.namespace ?? "", name: metadata.name ?? "", detail });
  }

  #fits(object: KubeObject, characters: number): boolean {
    const { namespace, name = "" } = object.metadata;
    if (namespace === undefined) return true;
    const place = placeOf(object);
    const usage = this.#usage.get(place) ?? new NamespaceUsage();
    this.#usage.set(place, usage);
    if (usage.take(name, characters)) return true;
    usage.release(name);
    this.drop(object, `its namespace is at its limit with ${usage.size} others`, place);
    return false;
  }
}

function placeOf({ kind, metadata: { namespace = "" } }: KubeObject): string {
  return `${kind} ${namespace}`;
}

function keyOf(object: KubeObject): string {
  return `${placeOf(object)}/${object.metadata.name ?? ""}`;
}

/** The log message for a dropped object. */
export function describeDropped({ kind, namespace, name, detail }: DroppedObject): string {
  const subject = namespace === "" ? name : `${namespace}/${name}`;
  return `ignoring ${kind} ${subject}: ${detail}`;
}
