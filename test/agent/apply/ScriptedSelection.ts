import assert from "node:assert/strict";
import { PeerSelection } from "../../../agent/apply/choose/PeerSelection.ts";
import type { MountedDocument } from "../../../agent/files/MountedList.ts";
import type { PeerSelectionStatus } from "../../../lib/contract/status/AgentStatus.ts";
import type { Peer } from "../../../lib/contract/Peer.ts";
import { RecordedLog } from "../../../testkit/programs/RecordedLog.ts";
import { VirtualClock } from "../../../testkit/time/VirtualClock.ts";
import { makeDocument } from "../../../testkit/fixtures/makeDocument.ts";
import { ScriptedPeerView } from "../../../testkit/programs/ScriptedPeerView.ts";

/** A selection between a view and a mounted list that the test sets, in virtual time. */
export class ScriptedSelection {
  readonly clock = new VirtualClock();
  readonly log = new RecordedLog();
  readonly view = new ScriptedPeerView(this.clock);
  mounted: MountedDocument | undefined;
  readonly selection: PeerSelection;

  constructor(staticPeers: readonly Peer[] = [], onlyNamespace?: string) {
    const { clock, log, view } = this;
    const mounted = { current: () => this.mounted };
    this.selection = new PeerSelection({ view, mounted, staticPeers, onlyNamespace, clock, log });
  }

  /** Replaces the mounted list. */
  mount(peers: readonly Peer[]): void {
    this.mounted = { document: makeDocument(peers), receivedAt: this.clock.monotonic() };
  }

  source(): string | undefined {
    return this.selection.choose()?.source;
  }

  differs(): PeerSelectionStatus["differs"] {
    this.selection.choose();
    return this.selection.status().differs;
  }

  /** Shows these peers for a minute, then cuts off the API until the selection finds the view stale. */
  async growOld(peers: readonly Peer[]): Promise<this> {
    this.view.see(peers);
    await this.clock.advance(60_000);
    assert.equal(this.source(), "picture");
    this.view.cutOff();
    await this.clock.advance(60_000);
    this.source();
    await this.clock.advance(10_000);
    assert.equal(this.source(), "last-picture");
    return this;
  }
}
