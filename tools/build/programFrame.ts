import manifest from "../../package.json" with { type: "json" };

/** The oldest Node that runs the programs. */
const oldest = manifest.engines.node.replace(">=", "");

const [major = 0, minor = 0] = oldest.split(".").map(Number);

const tooOld = `error: stellar-peers needs Node ${oldest} or later (https://nodejs.org)`;

/** The packages that hold a Node. npm installs the one that fits the machine. */
const nodePackages = Object.keys(manifest.optionalDependencies).join(" ");

/**
 * Runs the file with the Node in PATH if that is recent enough, otherwise with the one that npm installed. That one is
 * inside this package after a global installation, and beside it after a local one. A file that was copied out of its
 * package searches nowhere, because it can't trust programs in the folders around it.
 */
const launcher = [
  `recent() { v=$("$1" --version 2>/dev/null) || return; v=\${v#v}; m=\${v#*.}; [ "\${v%%.*}" -gt ${major} ] || { [ "\${v%%.*}" -eq ${major} ] && [ "\${m%%.*}" -ge ${minor} ]; }; }`,
  `recent node 2>/dev/null && exec node "$0" "$@"`,
  `self=$(readlink -f "$0" 2>/dev/null)`,
  `try() { for p in ${nodePackages}; do recent "$1/$p/bin/node" && found="$1/$p/bin/node" && return; done; }`,
  `found=`,
  `case $self in */dist/*.js) root=\${self%/dist/*}; try "$root/node_modules" || case \${root%/*} in */node_modules) try "\${root%/*}";; esac;; esac`,
  `[ -n "$found" ] && exec "$found" "$0" "$@"`,
  `echo "${tooOld}" >&2`,
  "exit 2",
].join("; ");

/** For `node FILE`, which skips the launcher. */
const versionCheck = `if (process.versions.node.localeCompare("${oldest}", "en", { numeric: true }) < 0) { console.error("${tooOld}"); process.exit(2); }`;

/**
 * The text around a bundle that makes it a program in any folder and under any name.
 *
 * - The second line is a command for the shell and a comment for Node.
 * - Node reads a file as CommonJS or as an ES module, depending on the nearest package.json above it. The bundle is
 *   valid as both: it has no `import` or `import.meta`, and its top-level `await` is inside a function.
 * - 13 is Node's exit code for a top-level `await` that never settles.
 */
export const programFrame = {
  banner: [
    "#!/bin/sh",
    `":" //; ${launcher}`,
    versionCheck,
    "process.exitCode = 13;",
    '(async (require) => { "use strict";',
  ].join("\n"),
  footer: [
    '})(process.getBuiltinModule("node:module").createRequire(process.execPath))',
    "  .then(() => { if (process.exitCode === 13) process.exitCode = 0; });",
  ].join("\n"),
} as const;
