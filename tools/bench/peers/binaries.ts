import type { BinarySet } from "../../../testkit/api/control-plane/binaries.ts";

/** One program, whose modules are pinned in the folder `directory` beside this file. */
function pinned(directory: string, name: string, expected: number, path = "."): BinarySet {
  const binaries = [{ name, package: path }];
  const modules = [{ directory: `../../../../tools/bench/peers/${directory}`, binaries, expected }];
  return { folder: "bench", assets: false, modules };
}

/** Candidates that use client-go's tools/leaderelection. */
export const clientGo = pinned("client-go", "client-go-candidates", 60);

export const configReloader = pinned(
  "config-reloader",
  "prometheus-config-reloader",
  120,
  "github.com/prometheus-operator/prometheus-operator/cmd/prometheus-config-reloader",
);

/** A webhook on controller-runtime that makes the same patch. */
export const controllerRuntime = pinned("controller-runtime", "controller-runtime-webhook", 120);
