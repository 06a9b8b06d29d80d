import type { MountedFiles } from "../../../agent/files/readMountedFiles.ts";
import type { DirectoryAccess } from "../../../agent/files/DirectoryAccess.ts";

/** A mounted directory whose content the test sets. It reports changes immediately. */
export class ScriptedDirectory implements DirectoryAccess {
  /** A read awaits this after it gets the files and before it returns. */
  pause: () => Promise<void> = () => Promise.resolve();
  #content: MountedFiles | Error | undefined;
  #onEvent: (() => void) | undefined;

  /** Swaps the files, as the kubelet does. If `content` is an error, reads fail with it. */
  put(content: MountedFiles | Error | undefined): void {
    this.#content = content;
    this.#onEvent?.();
  }

  /** Reports an event without changing the content. */
  touch(): void {
    this.#onEvent?.();
  }

  async read(): Promise<MountedFiles | undefined> {
    const content = this.#content;
    await this.pause();
    if (content instanceof Error) throw content;
    return content;
  }

  watch(_directory: string, onEvent: () => void): { close(): Promise<void> } {
    this.#onEvent = onEvent;
    return {
      close: async () => {
        this.#onEvent = undefined;
      },
    };
  }
}
