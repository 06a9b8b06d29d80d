import { CoreDatabase } from "../../../testkit/core/fake/CoreDatabase.ts";
import { CoreModel } from "../../../testkit/core/fake/CoreModel.ts";
import { FakeNetwork } from "../../../testkit/core/fake/FakeNetwork.ts";

/**
 * A network that can keep a second one beside it, in which each Core has a twin without an agent. A twin has its Core's
 * configuration, and starts, stops and is cut off with it. Dials and drops are not repeated.
 */
export class TwinNetwork extends FakeNetwork {
  #alone: FakeNetwork | undefined;
  readonly #twins = new WeakMap<CoreModel, CoreModel>();
  readonly #databases = new WeakMap<CoreDatabase, CoreDatabase>();

  /** Cores that are added from now on get a twin in this network. */
  keepTwinsIn(alone: FakeNetwork): void {
    this.#alone = alone;
  }

  /** True if the Core would hear its quorum now if no agent had ever run. */
  hearsQuorumAlone(core: CoreModel): boolean {
    const twin = this.#twins.get(core);
    return twin !== undefined && this.#alone?.hearsQuorum(twin) === true;
  }

  /** A dial that no agent asked for, so the twin makes it too. */
  connectBoth(core: CoreModel, address: string): void {
    this.connect(core, address);
    this.#repeat(core, (alone, twin) => alone.connect(twin, address));
  }

  override add(core: CoreModel): void {
    super.add(core);
    if (!this.#alone) return;
    const { ledger, closedAt } = core.database;
    const database =
      this.#databases.get(core.database) ?? Object.assign(new CoreDatabase(), { ledger, closedAt });
    this.#databases.set(core.database, database);
    this.#twins.set(core, new CoreModel({ ...core.options, network: this.#alone, database }));
  }

  override remove(core: CoreModel): void {
    super.remove(core);
    this.#repeat(core, (alone, twin) => alone.remove(twin));
  }

  override started(core: CoreModel): void {
    super.started(core);
    this.#repeat(core, (_alone, twin) => {
      twin.script = core.script;
      twin.start();
    });
  }

  override stopped(core: CoreModel): void {
    super.stopped(core);
    this.#repeat(core, (_alone, twin) => twin.stop());
  }

  override vanish(core: CoreModel): void {
    this.#repeat(core, (alone, twin) => alone.vanish(twin));
    super.vanish(core);
  }

  override cut(core: CoreModel): void {
    super.cut(core);
    this.#repeat(core, (alone, twin) => alone.cut(twin));
  }

  override heal(core: CoreModel): void {
    super.heal(core);
    this.#repeat(core, (alone, twin) => alone.heal(twin));
  }

  override forget(core: CoreModel): void {
    super.forget(core);
    this.#repeat(core, (alone, twin) => alone.forget(twin));
  }

  #repeat(core: CoreModel, act: (alone: FakeNetwork, twin: CoreModel) => void): void {
    const twin = this.#twins.get(core);
    if (this.#alone && twin) act(this.#alone, twin);
  }
}
