import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";

/** An npm package that is part of a bundle. */
export interface BundledPackage {
  readonly name: string;
  readonly version: string;
  /** SPDX expression. */
  readonly license: string;
  /** The text of its LICENSE and NOTICE files; empty if it has none. */
  readonly text: string;
}

const legal = /^(licen[cs]e|copying|notice)([-.].*)?$/i;

/** Reads a package's folder. Rejects if it declares no license, because we must not ship such a package. */
export async function readBundledPackage(folder: string): Promise<BundledPackage> {
  const about = JSON.parse(await readFile(join(folder, "package.json"), "utf8")) as {
    readonly name: string;
    readonly version: string;
    readonly license?: string;
  };
  if (about.license === undefined) throw new Error(`${folder}/package.json names no license`);
  const files = (await readdir(folder)).filter((name) => legal.test(name)).toSorted();
  const texts = await Promise.all(files.map((name) => readFile(join(folder, name), "utf8")));
  const { name, version, license } = about;
  return { name, version, license, text: texts.map((text) => text.trim()).join("\n\n") };
}

const rule = "=".repeat(80);

/** Concatenates the license notices of the bundled packages. */
export function renderNotices(packages: readonly BundledPackage[]): string {
  const parts = packages.map(
    ({ name, version, license, text }) =>
      `${rule}\n${name} ${version}, ${license}\n${rule}\n\n${text === "" ? `Licensed under ${license}; the package has no text of it.` : text}\n`,
  );
  return ["The programs contain these packages, in whole or in part.\n", ...parts].join("\n");
}
