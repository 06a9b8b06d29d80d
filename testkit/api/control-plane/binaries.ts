import { spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  access,
  chmod,
  constants,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  symlink,
} from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

interface GoModule {
  /** Folder in `modules/`, whose go.mod and go.sum pin what is built. */
  readonly directory: string;
  readonly binaries: readonly { readonly name: string; readonly package: string }[];
  /** Seconds that the first build took on two cores, including downloads. Shown as an estimate. */
  readonly expected: number;
}

/** Programs that are built and kept together. */
export interface BinarySet {
  /** The subfolder in the cache. */
  readonly folder: string;
  /** Whether the KUBEBUILDER_ASSETS folder provides them. */
  readonly assets: boolean;
  /** In build order. */
  readonly modules: readonly GoModule[];
}

/** The programs of a control plane for tests. */
export const controlPlaneBinaries: BinarySet = {
  folder: "control-plane",
  assets: true,
  modules: [
    { directory: "etcd", binaries: [{ name: "etcd", package: "go.etcd.io/etcd/server/v3" }], expected: 40 },
    {
      directory: "kubernetes",
      binaries: [
        { name: "kube-apiserver", package: "k8s.io/kubernetes/cmd/kube-apiserver" },
        { name: "kubectl", package: "k8s.io/kubernetes/cmd/kubectl" },
      ],
      expected: 280,
    },
    { directory: "helm", binaries: [{ name: "helm", package: "helm.sh/helm/v4/cmd/helm" }], expected: 110 },
  ],
};

const path = "k8s.io/kubernetes/cmd";

/** The extra programs for a single-node cluster. A separate module, since only `npm run e2e` needs them. */
export const nodeBinaries: BinarySet = {
  folder: "node",
  assets: false,
  modules: [
    {
      directory: "node",
      binaries: ["kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"].map((name) => ({
        name,
        package: `${path}/${name}`,
      })),
      expected: 130,
    },
  ],
};

/** The folder for everything that tests build once. */
export function cacheRoot(environment: NodeJS.ProcessEnv): string {
  return join(environment["XDG_CACHE_HOME"] || join(homedir(), ".cache"), "stellar-peer-discovery");
}

/**
 * The cache folder for built binaries. Its name depends on the pinned modules, their sources, the platform and the
 * build recipe, so each version has its own folder.
 */
export async function binaryCache(
  environment: NodeJS.ProcessEnv,
  { folder, modules }: BinarySet,
): Promise<string> {
  const hash = createHash("sha256");
  hash.update(JSON.stringify(modules));
  for (const { directory } of modules) {
    const place = new URL(`modules/${directory}/`, import.meta.url);
    const sources = (await readdir(place)).filter((name) => name.endsWith(".go")).toSorted();
    for (const name of ["go.mod", "go.sum", ...sources]) hash.update(await readFile(new URL(name, place)));
  }
  const key = `${process.platform}-${process.arch}-${hash.digest("hex").slice(0, 16)}`;
  return join(cacheRoot(environment), folder, key);
}

/**
 * The folder of these binaries: KUBEBUILDER_ASSETS, else the cache of an earlier build.
 * Undefined when neither has them all. Rejects when KUBEBUILDER_ASSETS is set and lacks one.
 */
export async function findBinaries(
  environment: NodeJS.ProcessEnv,
  set: BinarySet = controlPlaneBinaries,
): Promise<string | undefined> {
  const names = set.modules.flatMap(({ binaries }) => binaries.map(({ name }) => name));
  const assets = environment["KUBEBUILDER_ASSETS"];
  if (assets && set.assets) {
    const missing = await missingFrom(assets, names);
    if (missing.length === 0) return assets;
    throw new Error(`KUBEBUILDER_ASSETS is ${assets}, which lacks ${missing.join(", ")}`);
  }
  const cache = await binaryCache(environment, set);
  return (await missingFrom(cache, names)).length === 0 ? cache : undefined;
}

async function missingFrom(directory: string, names: readonly string[]): Promise<string[]> {
  const checks = names.map(async (name) => {
    try {
      await access(join(directory, name), constants.X_OK);
      return [];
    } catch {
      return [name];
    }
  });
  return (await Promise.all(checks)).flat();
}

/** Reports the progress of a long build. */
interface BuildProgress {
  /** Announces a build and its estimated duration. Call the returned function when it finishes. */
  begin(what: string, expectedSeconds: number): () => void;
}

const everySeconds = 15;

/** Prints a line at the start, every 15 s with the elapsed time, and at the end. */
export function lineProgress(print: (line: string) => void): BuildProgress {
  return {
    begin(what, expectedSeconds) {
      const start = performance.now();
      const seconds = (): number => Math.round((performance.now() - start) / 1000);
      print(`building ${what}, about ${expectedSeconds} s`);
      const timer = setInterval(
        () => print(`building ${what}, ${seconds()} of about ${expectedSeconds} s`),
        everySeconds * 1000,
      );
      return () => {
        clearInterval(timer);
        print(`built ${what} in ${seconds()} s`);
      };
    },
  };
}

const kubernetesVersion = "1.37.2";

/**
 * Builds binaries with Go into the cache and returns their folder. An interrupted build leaves no partial binary and
 * keeps those that are finished. Rejects with Go's error output.
 */
async function buildBinaries(
  environment: NodeJS.ProcessEnv,
  progress: BuildProgress,
  set: BinarySet,
): Promise<string> {
  const cache = await binaryCache(environment, set);
  await mkdir(cache, { recursive: true });
  for (const [position, module] of set.modules.entries()) {
    const partial = await mkdtemp(join(cache, ".partial-"));
    const names = module.binaries.map(({ name }) => name).join(" and ");
    const ended = progress.begin(`${names} (${position + 1} of ${set.modules.length})`, module.expected);
    try {
      await buildModule(module, partial, environment);
      for (const { name } of module.binaries) {
        await chmod(join(partial, name), 0o755);
        await rename(join(partial, name), join(cache, name));
      }
    } finally {
      ended();
      await rm(partial, { recursive: true, force: true });
    }
  }
  return cache;
}

async function buildModule(module: GoModule, into: string, environment: NodeJS.ProcessEnv): Promise<void> {
  const directory = fileURLToPath(new URL(`modules/${module.directory}`, import.meta.url));
  for (const { name, package: path } of module.binaries) {
    const args = [
      "build",
      "-mod=readonly",
      "-trimpath",
      "-ldflags",
      linkerFlags,
      "-o",
      join(into, name),
      path,
    ];
    await runGo(args, directory, { ...environment, CGO_ENABLED: "0", GOWORK: "off" });
  }
}

async function runGo(args: readonly string[], cwd: string, environment: NodeJS.ProcessEnv): Promise<void> {
  const child = spawn("go", args, { cwd, env: environment, stdio: ["ignore", "ignore", "pipe"] });
  let complaint = "";
  child.stderr
    .setEncoding("utf8")
    .on("data", (text: string) => (complaint = (complaint + text).slice(-4000)));
  await new Promise<void>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code, signal) => {
      if (code === 0) resolve();
      else
        reject(new Error(`go ${args[0]} ${args.at(-1)} ended with ${code ?? signal}:\n${complaint.trim()}`));
    });
  });
}

/** Makes `/version` report the Kubernetes version; has no effect on the other programs. */
const linkerFlags = [
  "-s -w",
  ...Object.entries({
    gitVersion: `v${kubernetesVersion}`,
    gitMajor: kubernetesVersion.split(".")[0],
    gitMinor: kubernetesVersion.split(".")[1],
  }).map(([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`),
].join(" ");

/**
 * Returns the folder of these binaries: KUBEBUILDER_ASSETS, the cache, or a new build, in that order. Returns undefined
 * if they need building and Go is not installed.
 */
export async function prepareBinaries(
  environment: NodeJS.ProcessEnv,
  progress: BuildProgress,
  set: BinarySet = controlPlaneBinaries,
): Promise<string | undefined> {
  const found = await findBinaries(environment, set);
  if (found) return found;
  if (spawnSync("go", ["version"], { env: environment, stdio: "ignore" }).status !== 0) return undefined;
  return buildBinaries(environment, progress, set);
}

/**
 * Returns a folder with all programs for a single-node cluster, with links to those of the control plane. Builds
 * missing programs, or returns undefined if Go is not installed.
 */
export async function prepareCluster(
  environment: NodeJS.ProcessEnv,
  progress: BuildProgress,
): Promise<string | undefined> {
  const plane = await prepareBinaries(environment, progress);
  const folder = await prepareBinaries(environment, progress, nodeBinaries);
  if (plane === undefined || folder === undefined) return undefined;
  for (const { name } of controlPlaneBinaries.modules.flatMap(({ binaries }) => binaries)) {
    // Another process may be using the link.
    if ((await readlink(join(folder, name)).catch(() => "")) === join(plane, name)) continue;
    await rm(join(folder, name), { force: true });
    await symlink(join(plane, name), join(folder, name));
  }
  return folder;
}
