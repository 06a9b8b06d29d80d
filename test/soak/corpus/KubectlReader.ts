import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { endOfJson } from "../../../cli/manifest/splitStream.ts";
import type { ControlPlane } from "../../../testkit/api/control-plane/useControlPlane.ts";

const mark = "example.org/read";

/** Uses kubectl as a second manifest parser; contacts no server. */
export class KubectlReader {
  readonly #control: Pick<ControlPlane, "kubectl">;
  readonly #directory: string;

  constructor(control: Pick<ControlPlane, "kubectl">, directory: string) {
    this.#control = control;
    this.#directory = directory;
  }

  /** Parses the objects in `text`; returns undefined if kubectl rejects it. */
  async read(text: string): Promise<readonly unknown[] | undefined> {
    await mkdir(this.#directory, { recursive: true });
    const file = join(this.#directory, "read.yaml");
    await writeFile(file, text);
    try {
      const args = ["annotate", "--local", "--overwrite", "-f", file, "-o", "json", `${mark}=yes`];
      return objectsIn(await this.#control.kubectl(args)).map(withoutMark);
    } catch {
      return undefined;
    } finally {
      await rm(file, { force: true });
    }
  }
}

function objectsIn(text: string): readonly unknown[] {
  const objects: unknown[] = [];
  for (let from = 0; text.slice(from).trim() !== "";) {
    const end = endOfJson(text, from) ?? text.length;
    objects.push(JSON.parse(text.slice(from, end)));
    from = end;
  }
  return objects;
}

/** Removes the annotation that was added only because kubectl needs something to change. */
function withoutMark(object: unknown): unknown {
  const { metadata } = object as { metadata?: { annotations?: Record<string, string> } };
  delete metadata?.annotations?.[mark];
  if (metadata?.annotations && Object.keys(metadata.annotations).length === 0) delete metadata.annotations;
  return object;
}
