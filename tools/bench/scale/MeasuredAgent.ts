import { mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { eventually } from "../../../testkit/time/eventually.ts";
import { freePort } from "../../../testkit/network/freePort.ts";
import { kubeconfigText } from "../../../testkit/api/kubeconfigText.ts";
import { TcpProxy } from "../../../testkit/network/TcpProxy.ts";
import { agentProgram } from "../agent/programs.ts";
import { GrowingList } from "../agent/GrowingList.ts";
import type { Program } from "../measure/Program.ts";
import type { BenchServer } from "../server/openServer.ts";

/** An agent that does not lead, with the default source, beside a healthy Core. A proxy counts its API bytes. */
export class MeasuredAgent {
  readonly program: Program;
  readonly proxy: TcpProxy;
  readonly #scene: GrowingList;
  readonly #events: string[] = [];

  private constructor(program: Program, proxy: TcpProxy, scene: GrowingList) {
    this.program = program;
    this.proxy = proxy;
    this.#scene = scene;
    program.onLine((line) => this.#events.push((JSON.parse(line) as { readonly event: string }).event));
  }

  /** Resolves once the agent has connected its Core. */
  static async start(server: BenchServer, validators: number): Promise<MeasuredAgent> {
    const directory = await mkdtemp(join(server.directory, "peers-"));
    const [scene, proxy] = [
      await GrowingList.open(directory, validators, 0),
      await TcpProxy.open(server.url),
    ];
    const kubeconfig = `${directory}.kubeconfig`;
    await writeFile(kubeconfig, kubeconfigText({ url: proxy.url, ca: server.ca, token: server.token }));
    const place = {
      kubeconfig,
      directory,
      healthPort: await freePort(),
      coreUrl: scene.url,
      maxDialedPeers: 8,
    };
    const program = await agentProgram(
      { ...scene.own, ...place },
      { DISCOVERY_SOURCE: "auto", CANDIDATE: "false" },
    );
    const agent = new MeasuredAgent(program, proxy, scene);
    await agent.logged("discovery.synced", 1);
    await agent.logged("peers.confirmed", 1);
    return agent;
  }

  /** Resolves once the agent has logged the event so many times. */
  async logged(event: string, times: number): Promise<void> {
    await eventually(
      `${event} ${times} times`,
      60_000,
      () => this.#events.filter((each) => each === event).length >= times,
    );
  }

  async stop(): Promise<void> {
    await this.program.stop();
    await this.proxy.close();
    await this.#scene.close();
  }
}
