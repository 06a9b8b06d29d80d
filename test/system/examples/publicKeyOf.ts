import { createPrivateKey, createPublicKey } from "node:crypto";
import { encodeStrkey } from "../../../agent/core/strkey.ts";
import { decodeSeed } from "../../../testkit/core/real/decodeSeed.ts";

export function publicKeyOf(seed: string): string {
  const pkcs8 = Buffer.concat([Buffer.from("302e020100300506032b657004220420", "hex"), decodeSeed(seed)]);
  const key = createPrivateKey({ key: pkcs8, format: "der", type: "pkcs8" });
  const { x = "" } = createPublicKey(key).export({ format: "jwk" });
  return encodeStrkey("publicKey", Buffer.from(x, "base64url"));
}
