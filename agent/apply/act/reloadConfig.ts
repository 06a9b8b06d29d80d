import type { CoreHistory } from "../history/CoreHistory.ts";
import type { ActOptions } from "./ActOptions.ts";

/** Milliseconds of failed reloads before the agent writes an Event. */
const longFailingMs = 600_000;

/** Asks Core for a config-reload. `mounted` has the addresses that Core will read. */
export async function reloadConfig(
  mounted: string,
  { clock, core, events, log, metrics }: ActOptions,
  history: CoreHistory,
  signal: AbortSignal,
): Promise<void> {
  const before = history.attempts.reload.state;
  const result = await core.configReload(signal);
  const now = clock.monotonic();
  const state = result.ok ? "accepted" : result.reason === "unknown-command" ? "unsupported" : "failed";
  history.attempts.reloaded(mounted, state, now);
  history.lastStepAt = now;
  history.reloadFailingSince = state === "failed" ? (history.reloadFailingSince ?? now) : undefined;
  history.reloadError = undefined;
  metrics.reloaded(state);
  if (result.ok) {
    log.info({ event: "core.reloaded" }, "Core accepted a config-reload");
    return;
  }
  if (state === "unsupported") {
    // Not an error: no released Core has config-reload.
    const message = "Core has no config-reload; peers are connected through /connect";
    if (state !== before) log.info({ event: "core.reload.unsupported" }, message);
    return;
  }
  history.reloadError = `config-reload: ${result.reason}, ${result.detail}`;
  if (now - (history.reloadFailingSince ?? now) >= longFailingMs) {
    const note = `Core's config-reload has failed for over ten minutes, last error: ${history.reloadError}`;
    events?.record({ type: "Warning", reason: "ReloadFailing", action: "Reload", note });
  }
  if (state !== before) log.warn({ event: "core.reload.failed", reason: result.reason }, history.reloadError);
}
