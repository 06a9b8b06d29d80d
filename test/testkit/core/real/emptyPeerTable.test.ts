import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { it } from "node:test";
import { emptyPeerTable } from "../../../../testkit/core/real/RealCore.ts";

it("empties the table of peers in whichever database has one, and touches no other", async () => {
  const directory = await mkdtemp(join(tmpdir(), "peer-table-"));
  try {
    const main = new DatabaseSync(join(directory, "stellar.db"));
    main.exec("CREATE TABLE storestate (statename TEXT); INSERT INTO storestate VALUES ('kept')");
    const misc = new DatabaseSync(join(directory, "stellar-misc.db"));
    misc.exec(
      "CREATE TABLE peers (ip TEXT, port INT); INSERT INTO peers VALUES ('10.0.0.1', 1), ('10.0.0.2', 2)",
    );
    for (const database of [main, misc]) database.close();
    assert.equal(await emptyPeerTable(directory), 2);
    assert.equal(await emptyPeerTable(directory), 0);
    const again = new DatabaseSync(join(directory, "stellar.db"));
    assert.equal(again.prepare("SELECT count(*) AS n FROM storestate").get()?.["n"], 1);
    again.close();
  } finally {
    await rm(directory, { recursive: true });
  }
});
