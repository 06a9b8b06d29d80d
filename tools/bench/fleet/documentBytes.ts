import { renderPeers } from "../../../lib/contract/renderPeers.ts";
import { makeValidator } from "../../../testkit/fixtures/makeValidator.ts";

/** Bytes of the ConfigMap's values for validators with pods and five-character names. */
export function documentBytes(validators: number): number {
  const peers = Array.from({ length: validators }, (_, index) => makeValidator(index + 1));
  return Object.values(renderPeers(peers)).reduce((sum, value) => sum + Buffer.byteLength(value), 0);
}

/** The most validators whose list fits into `bytes`. */
export function mostValidators(bytes: number): number {
  let [fits, tooMany] = [0, 1];
  while (documentBytes(tooMany) <= bytes) [fits, tooMany] = [tooMany, tooMany * 2];
  while (tooMany - fits > 1) {
    const middle = Math.floor((fits + tooMany) / 2);
    if (documentBytes(middle) <= bytes) fits = middle;
    else tooMany = middle;
  }
  return fits;
}
