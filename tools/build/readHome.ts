/** Reads `--home`, the web address of the repository. Empty means unknown. Throws if it is no HTTP URL. */
export function readHome(value: string | undefined): string | undefined {
  if (!value) return undefined;
  if (!/^https?:$/.test(URL.parse(value)?.protocol ?? ""))
    throw new Error(`--home ${value}: give the repository's web address, such as https://HOST/OWNER/NAME`);
  return value.replace(/(\.git)?\/*$/, "");
}
