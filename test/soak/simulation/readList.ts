import { parsePeerDocument, type PeerDocumentResult } from "../../../lib/contract/parsePeerDocument.ts";

type Data = Readonly<Record<string, string | undefined>>;

const known = new WeakMap<Data, PeerDocumentResult>();

/** Memoizes parsePeerDocument by ConfigMap data or mount. Neither is ever changed in place. */
export function readList(data: Data): PeerDocumentResult {
  const result = known.get(data) ?? parsePeerDocument(data);
  known.set(data, result);
  return result;
}
