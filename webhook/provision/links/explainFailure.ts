import type { ApiError } from "../../../lib/kube/ApiError.ts";
import { type LinkFault, faultOf } from "./LinkFault.ts";

/** Codes of TLS errors about certificates (Node 26, tls, "X509 certificate error codes"). */
const certificateCode = /CERT|ISSUER|SIGNATURE|HOSTNAME|INVALID_(CA|PURPOSE)/;

function codeOf(cause: unknown): string {
  return cause instanceof Error && "code" in cause ? String(cause.code) : "";
}

/** Explains why a linked cluster's API server gives no list. */
export function explainFailure({ cause, message, status }: ApiError, isExpired: boolean): LinkFault {
  if (status === 401 && isExpired) return faultOf("expired");
  if (status === 401 || status === 403) return faultOf("refused", message);
  // What follows a semicolon is advice to people who run Node.
  if (certificateCode.test(codeOf(cause))) return faultOf("untrusted", message.split(";")[0]);
  return faultOf("unreachable", message);
}
