import {
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  randomBytes,
  sign,
} from "node:crypto";
import { bytesOf } from "../../../agent/core/overlayMessages.ts";

/** What precedes an Ed25519 seed in PKCS #8 (RFC 8410). */
const seedPrefix = Buffer.from("302e020100300506032b657004220420", "hex");

/** In stroops, for each operation (GENESIS_LEDGER_BASE_FEE, v27.1.0). */
const baseFee = 100;

/** XDR, as in Stellar-transaction.x. */
const operationTypes = { createAccount: int32(0), payment: int32(1) };
const envelopeTypes = { transactionV0: int32(0), transaction: int32(2) };
const ed25519 = int32(0);
const nativeAsset = int32(0);
const absent = int32(0);

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function int64(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
}

function sha256(data: Buffer | string): Buffer {
  return createHash("sha256").update(data).digest();
}

/** A Stellar account that signs transactions for a new network, which runs protocol 0. */
export class Account {
  readonly #networkId: Buffer;
  readonly #privateKey: KeyObject;
  readonly #publicKey: Buffer;

  constructor(passphrase: string, seed: Buffer = randomBytes(32)) {
    this.#networkId = sha256(passphrase);
    this.#privateKey = createPrivateKey({
      key: Buffer.concat([seedPrefix, seed]),
      format: "der",
      type: "pkcs8",
    });
    this.#publicKey = bytesOf(createPublicKey(this.#privateKey));
  }

  /** The account that holds all lumens at first. Its seed is the network's id. */
  static root(passphrase: string): Account {
    return new Account(passphrase, sha256(passphrase));
  }

  /** A signed transaction that creates up to 100 accounts. */
  create(accounts: readonly Account[], stroops: bigint, sequence: bigint): Buffer {
    return this.#sign(
      accounts.map((account) => [operationTypes.createAccount, ed25519, account.#publicKey, int64(stroops)]),
      sequence,
    );
  }

  /** A signed payment. */
  pay(to: Account, stroops: bigint, sequence: bigint): Buffer {
    return this.#sign(
      [[operationTypes.payment, ed25519, to.#publicKey, nativeAsset, int64(stroops)]],
      sequence,
    );
  }

  /** The signature covers what TransactionFrame::getContentsHash does (v27.1.0). */
  #sign(operations: readonly (readonly Buffer[])[], sequence: bigint): Buffer {
    const transaction = Buffer.concat([
      this.#publicKey,
      int32(baseFee * operations.length),
      int64(sequence),
      absent, // Time bounds.
      absent, // Memo.
      int32(operations.length),
      ...operations.flatMap((body) => [absent, ...body]), // Each without a source account.
      absent, // Extension.
    ]);
    const hash = sha256(Buffer.concat([this.#networkId, envelopeTypes.transaction, ed25519, transaction]));
    const signature = sign(null, hash, this.#privateKey);
    const signatures = [int32(1), this.#publicKey.subarray(-4), int32(signature.length), signature];
    return Buffer.concat([envelopeTypes.transactionV0, transaction, ...signatures]);
  }
}
