import { access, constants } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { findBinaries } from "../../testkit/api/control-plane/binaries.ts";

/** Finds helm among the test binaries, then on the PATH. Rejects if it is in neither. */
export async function findHelm(environment: NodeJS.ProcessEnv): Promise<string> {
  const own = await findBinaries(environment);
  if (own !== undefined) return join(own, "helm");
  for (const folder of (environment["PATH"] ?? "").split(delimiter)) {
    const path = join(folder, "helm");
    try {
      await access(path, constants.X_OK);
      return path;
    } catch {
      continue;
    }
  }
  throw new Error("there is no helm: install it, or run `npm run control-plane -- --build-only` once");
}
