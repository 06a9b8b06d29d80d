/** The process of one part; see runPart. Its arguments are the part's name and the settings as JSON. */
import type { Settings } from "../settings.ts";
import { parts } from "./parts.ts";
import type { PartMessage } from "./runPart.ts";

const [name = "", settings = "{}"] = process.argv.slice(2);

const send = (message: PartMessage): Promise<unknown> =>
  new Promise((resolve) => process.send?.(message, resolve));

// Exiting, unlike dying of a signal, also ends the measured programs.
for (const event of ["SIGINT", "SIGTERM", "disconnect"]) process.once(event, () => process.exit(1));

const measure = await parts[name]?.();

if (!measure) throw new Error(`there is no part ${name}`);

await send("prepared");

await send(await measure(JSON.parse(settings) as Settings));

process.exit(0);
