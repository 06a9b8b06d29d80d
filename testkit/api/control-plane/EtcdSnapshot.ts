/** Everything that an API server stores in etcd, as JSON over HTTP (etcd's gRPC gateway): keys and values in base64. */
export class EtcdSnapshot {
  readonly #url: string;
  readonly #values: ReadonlyMap<string, string>;

  private constructor(url: string, values: ReadonlyMap<string, string>) {
    this.#url = url;
    this.#values = values;
  }

  static async take(url: string): Promise<EtcdSnapshot> {
    return new EtcdSnapshot(url, await readAll(url));
  }

  /**
   * Restores the snapshot, bypassing finalizers and admission. The API server's watches see the change shortly
   * afterward. Skips Leases, because the server renews its own.
   */
  async restore(): Promise<void> {
    const keys = [...this.#values.keys()];
    const between = [...keys, range.range_end].map((end, index) => {
      const before = keys[index - 1];
      return { request_delete_range: { key: before ? following(before) : range.key, range_end: end } };
    });
    await this.#write(between);
    const present = await readAll(this.#url);
    const changed = [...this.#values].filter(([key, value]) => !isLease(key) && present.get(key) !== value);
    await this.#write(changed.map(([key, value]) => ({ request_put: { key, value } })));
  }

  /** Splits the operations into transactions small enough for etcd. */
  async #write(operations: readonly object[]): Promise<void> {
    for (let from = 0; from < operations.length; from += 100)
      await ask(this.#url, "txn", { success: operations.slice(from, from + 100) });
  }
}

/** All keys that begin with `/registry/`. */
const range = { key: btoa("/registry/"), range_end: btoa("/registry0") };

/** The first key that can come after this one. */
function following(key: string): string {
  return btoa(`${atob(key)}\0`);
}

function isLease(key: string): boolean {
  return atob(key).startsWith("/registry/leases/");
}

async function readAll(url: string): Promise<ReadonlyMap<string, string>> {
  const { kvs = [] } = (await ask(url, "range", range)) as {
    readonly kvs?: readonly { readonly key: string; readonly value?: string }[];
  };
  return new Map(kvs.map(({ key, value = "" }) => [key, value]));
}

async function ask(url: string, what: "range" | "txn", body: object): Promise<unknown> {
  const signal = AbortSignal.timeout(30_000);
  const answer = await fetch(`${url}/v3/kv/${what}`, { method: "POST", body: JSON.stringify(body), signal });
  if (!answer.ok) throw new Error(`etcd refused ${what}: ${answer.status} ${await answer.text()}`);
  return answer.json();
}
