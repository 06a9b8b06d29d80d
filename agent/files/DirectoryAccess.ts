import { watch } from "chokidar";
import { type MountedFiles, readMountedFiles } from "./readMountedFiles.ts";

/** Reads and watches the mounted directory. */
export interface DirectoryAccess {
  /** The mounted files; undefined if there are none. Rejects with file system errors. */
  read(directory: string): Promise<MountedFiles | undefined>;
  /** Calls back after each possible change until closed. */
  watch(
    directory: string,
    onEvent: () => void,
    onError: (error: unknown) => void,
  ): { close(): Promise<void> };
}

/** Uses the file system, with one chokidar watcher. */
export const fileSystemAccess: DirectoryAccess = {
  read: readMountedFiles,
  watch: (directory, onEvent, onError) => {
    // The kubelet writes atomically. chokidar's own handling of atomic writes would delay events by 100 ms.
    const options = {
      depth: 0,
      followSymlinks: false,
      ignoreInitial: true,
      atomic: false,
      persistent: false,
    };
    return watch(directory, options)
      .on("all", onEvent)
      .on("raw", onEvent)
      .on("ready", onEvent)
      .on("error", onError);
  },
};
