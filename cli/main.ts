import { createInterface } from "node:readline";
import { buffer } from "node:stream/consumers";
import { runCommandLine } from "./runCommandLine.ts";

/** Clears the screen and moves the cursor to the top left (ECMA-48, ED and CUP). */
const emptyScreen = "\u001b[2J\u001b[H";

const ending = new AbortController();

// If the reader closes the pipe, as `| head` does, or the terminal hangs up, end as after Ctrl-C: a rollout may have an
// image to put back.
for (const stream of [process.stdout, process.stderr])
  stream.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE" && error.code !== "EIO") throw error;
    ending.abort();
  });

process.exitCode = await runCommandLine(process.argv.slice(2), {
  environment: process.env,
  program: process.argv[1],
  readStdin: () => buffer(process.stdin),
  readLine: async (signal) => {
    const lines = createInterface({ input: process.stdin, signal });
    const first = await lines[Symbol.asyncIterator]().next();
    lines.close();
    return first.done ? "" : first.value;
  },
  stdout: (result) => void process.stdout.write(result),
  passOn: (result) => void process.stdout.write(result),
  stderr: (remark) => void process.stderr.write(remark),
  clear: () => void (process.stdout.isTTY && process.stdout.write(emptyScreen)),
  interactive: process.stdout.isTTY,
  answers: process.stdin.isTTY,
  interrupted: () => {
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => ending.abort());
    // One hangup can send two, from the shell and from the kernel, so the second must not kill.
    process.on("SIGHUP", () => ending.abort());
    return ending.signal;
  },
});
