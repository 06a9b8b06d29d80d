import { type Names, typeOf } from "./Surface.ts";

/**
 * Values that are tried on every setting, on both sides of the usual bounds. `a{63}` stands for 63 letters. After you
 * add one, record each release again.
 */
const samples = [
  "0 1 4 8 64 1000 1023 1024 10000 65535 65536 2147483647 0.5",
  "1m 500m 1Ki 1Mi 8Mi 16Mi 64M 1Gi 32Gi 64Gi 1Ti",
  "0s 500ms 1s 30s 1m30s 10m 1h 8760h 87600h",
  "true false auto off http connect never dead evict native container Always IfNotPresent Never",
  "trace debug info warn error fatal silent stellarnodes endpointslices enabled all own",
  "a a.b A_b a{40} a{63} a{253} a=b /a /a?b=c r.example:5000/a:1",
  "192.0.2.1 192.0.2.1:11625 a.example:11625 [::]:8080 http://127.0.0.1:1",
].flatMap((line) => line.split(" "));

function expand(sample: string): string {
  return sample.replace(/^a\{(\d+)\}$/, (_all, count: string) => "a".repeat(Number(count)));
}

/** The samples that each setting accepts, as the alternatives of its type. Leaves out a setting that accepts none. */
export async function trySamples(
  names: readonly string[],
  accepts: (name: string, value: string) => boolean | Promise<boolean>,
): Promise<Names> {
  const found: Record<string, string> = {};
  for (const name of names) {
    const accepted: string[] = [];
    for (const sample of samples) if (await accepts(name, expand(sample))) accepted.push(sample);
    if (accepted.length > 0) found[name] = typeOf(accepted);
  }
  return found;
}
