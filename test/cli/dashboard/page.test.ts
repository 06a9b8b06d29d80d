import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import { DashboardServer } from "../../../cli/dashboard/DashboardServer.ts";
import type { Fleet, Story } from "../../../cli/page/Fleet.ts";
import { planFleet } from "../../../cli/report/planFleet.ts";
import { renderPage } from "../../../cli/report/renderPage.ts";
import { bundlePage } from "../../../tools/scripts/build/bundlePage.ts";
import { eventually, patience } from "../../lab/eventually.ts";
import { fleetObservation } from "../report/fleetObservation.ts";
import { statusObservation } from "../status/statusObservation.ts";
import { Chromium, findChromium } from "./Chromium.ts";
import { shrinkPicture } from "./shrinkPicture.ts";
import { StagedFleets } from "./StagedFleets.ts";
import { Tab, type View } from "./Tab.ts";

/** PICTURES=1 retakes the screenshots for the documentation. */
const isDrawing = process.env["PICTURES"] === "1";

const path = findChromium();

const assets = bundlePage();

function fleetOf(count: number, failing: number): Fleet {
  const troubles = { isFailing: (index: number) => index === failing, isSilent: () => false };
  return planFleet(fleetObservation(count, 0, troubles));
}

const attack = "<img src=x onerror=alert(1)></script><script>alert(2)</script>";

function storyOf(said: string): Story {
  const lines = [
    { time: "2026-03-01T00:00:09Z", name: "peers.unconfirmed", text: said, isWarning: true },
    { time: "2026-03-01T00:00:05Z", name: "core.waiting", text: "Core is not healthy yet", isWarning: false },
    { time: "2026-03-01T00:00:01Z", name: "Started", text: "Started container peer-agent", isWarning: false },
  ];
  return { lines, gaps: [] };
}

/** WCAG 2.2, 1.4.3: finds the text with the lowest contrast against its background, and that contrast. */
const smallestContrast = `(() => {
  const canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  const known = new Map();
  const read = (color) => {
    if (known.has(color)) return known.get(color);
    canvas.clearRect(0, 0, 1, 1);
    canvas.fillStyle = color;
    canvas.fillRect(0, 0, 1, 1);
    const [red, green, blue, alpha] = [...canvas.getImageData(0, 0, 1, 1).data].map((one) => one / 255);
    const linear = [red, green, blue].map((one) => one <= 0.04045 ? one / 12.92 : ((one + 0.055) / 1.055) ** 2.4);
    const light = 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2];
    known.set(color, { light, alpha });
    return known.get(color);
  };
  const behind = (element) => {
    const own = read(getComputedStyle(element).backgroundColor);
    return own.alpha === 1 || !element.parentElement ? own : behind(element.parentElement);
  };
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  let worst = [21, ""];
  while (texts.nextNode()) {
    const { nodeValue, parentElement } = texts.currentNode;
    if (nodeValue.trim() === "" || !parentElement.checkVisibility() || parentElement.closest("title")) continue;
    const { color, fill } = getComputedStyle(parentElement);
    const lights = [read(parentElement.closest("svg") ? fill : color).light, behind(parentElement).light];
    const contrast = (Math.max(...lights) + 0.05) / (Math.min(...lights) + 0.05);
    if (contrast < worst[0]) worst = [contrast, nodeValue];
  }
  return worst;
})()`;

const suite = "the page in a browser";

// A skipped suite does not appear in the test counts.
if (path === undefined) test(suite, { skip: "there is no Chromium in PATH" });
else describe(suite, () => lookAt(path));

function lookAt(chromium: string): void {
  const fleets = new StagedFleets(fleetOf(3, -1));
  let browser: Chromium;
  let server: DashboardServer;
  let directory: string;
  let story = storyOf("Core can't reach 10.1.0.4:11625; retrying");

  before(async () => {
    directory = await mkdtemp(join(tmpdir(), "page-"));
    browser = await Chromium.start(chromium);
    server = await DashboardServer.start({ port: 0, assets, fleets, readStory: async () => story });
  });

  after(async () => {
    await browser?.close();
    await server?.close();
    await rm(directory, { recursive: true });
  });

  /** Opens a live page and waits until it shows this fleet. */
  async function open(fleet: Fleet, view?: View): Promise<Tab> {
    fleets.show(fleet);
    const tab = await Tab.open(browser, server.url, view);
    await see(tab, fleet.headline);
    return tab;
  }

  async function see(tab: Tab, text: string): Promise<void> {
    const look = `document.body.textContent.includes(${JSON.stringify(text)})`;
    await eventually(`${text} is on the page`, patience, () => tab.evaluate<boolean>(look));
  }

  async function close(tab: Tab): Promise<void> {
    assert.deepEqual(tab.problems, []);
    assert.deepEqual(
      tab.requests.filter((url) => !url.startsWith(server.url) && !url.startsWith("data:")),
      [],
      "nothing comes from elsewhere",
    );
    await tab.close();
  }

  test("shows one that fails among 300 first, by name, with what it lacks", async () => {
    const tab = await open(fleetOf(300, 204));
    const first = await tab.evaluate<string>("document.querySelector('#validators tbody tr').innerText");
    assert.match(first, /^core-204\s+validators\s+able, isolated\s+0 of 8/);
    const labels = "[...document.querySelectorAll('svg text:not(.namespace)')].map((one) => one.textContent)";
    assert.deepEqual(await tab.evaluate(labels), ["core-204", "★"], "and the legend's star");
    await close(tab);
  });

  test("supports the keyboard: filter, rows, one validator's story, and back", async () => {
    const tab = await open(fleetOf(40, 17));
    for (const key of ["/", "1", "2", "ArrowDown", "Enter"]) await tab.press(key);
    await see(tab, "core.waiting");
    assert.equal(await tab.evaluate("document.activeElement.textContent"), "core-012");
    assert.equal(await tab.evaluate("document.querySelectorAll('.chosen').length"), 1);
    await see(tab, "core-017 missing");
    await tab.press("Escape");
    await see(tab, "1 of 40");
    assert.equal(await tab.evaluate("document.activeElement.textContent"), "core-012", "where it was");
    await close(tab);
  });

  test("keeps the reader's place during updates", async () => {
    const fleet = fleetOf(40, 17);
    const tab = await open(fleet);
    const places = "[...document.querySelectorAll('.validator')].map((one) => one.getAttribute('transform'))";
    const before = await tab.evaluate<string[]>(places);
    await tab.evaluate("document.querySelector('#findings details').open = true");
    await tab.evaluate(
      "getSelection().selectAllChildren(document.querySelector('#validators tbody tr:last-child'))",
    );
    fleets.show({ ...fleet, headline: "Another look" });
    await see(tab, "Another look");
    assert.deepEqual(await tab.evaluate(places), before);
    assert.equal(await tab.evaluate("document.querySelector('#findings details').open"), true);
    assert.match(await tab.evaluate("getSelection().toString()"), /^core-\d+/);
    await close(tab);
  });

  test("shows the last state and its age during an outage, and recovers", async () => {
    const fleet = fleetOf(3, -1);
    const tab = await open(fleet);
    await see(tab, "live, ");
    fleets.fail({ detail: "The cluster can't be read: ECONNREFUSED", seconds: 25 });
    await see(tab, "ECONNREFUSED");
    await see(tab, ", 25 s ago");
    await see(tab, "core-002");
    fleets.show(fleet);
    await see(tab, "live, ");
    assert.equal(await tab.evaluate("document.querySelector('#outage').textContent"), "");
    await close(tab);
  });

  test("takes hostile names and logs for text", async () => {
    const fleet = fleetOf(3, -1);
    const usual = story;
    story = storyOf(attack);
    const networks = fleet.networks.map((network) => ({
      ...network,
      name: attack,
      validators: network.validators.map((one, index) => ({ ...one, id: `${attack}${index}`, name: attack })),
    }));
    const tab = await open({ ...fleet, networks });
    await tab.evaluate("document.querySelector('#validators tbody a').click()");
    await see(tab, "core.waiting");
    assert.equal(await tab.evaluate("document.querySelectorAll('img').length"), 0);
    story = usual;
    await close(tab);
    const file = join(directory, "hostile.html");
    await writeFile(file, renderPage(assets, { ...fleet, networks }));
    const report = await Tab.open(browser, pathToFileURL(file).href);
    await see(report, attack);
    assert.deepEqual(report.problems, []);
    await report.close();
  });

  test("is as good in light and dark, with a name for everything that can be used", async () => {
    const tab = await open(fleetOf(40, 17));
    for (const dark of [false, true])
      for (const hash of ["", "#validators/core-017"]) {
        await tab.look({ dark });
        await tab.evaluate(`location.hash = ${JSON.stringify(hash)}`);
        await see(tab, hash === "" ? "Findings" : "core.waiting");
        const [contrast, text] = await tab.evaluate<[number, string]>(smallestContrast);
        assert.ok(contrast >= 4.5, `${contrast} of ${text}`);
      }
    const { nodes } = (await tab.call("Accessibility.getFullAXTree")) as {
      nodes: { role?: { value: string }; name?: { value: string }; ignored: boolean }[];
    };
    const used = nodes.filter(({ role }) => /^(button|link|searchbox|image)$/.test(role?.value ?? ""));
    assert.ok(used.length > 8);
    assert.deepEqual(
      used.filter(({ name }) => !name?.value),
      [],
    );
    await close(tab);
  });

  test("works as a file, without any requests", async () => {
    const file = join(directory, "report.html");
    await writeFile(file, renderPage(assets, fleetOf(3, -1)));
    const tab = await Tab.open(browser, pathToFileURL(file).href);
    await see(tab, "as of 2026-03-01 00:00:10 UTC");
    assert.equal(await tab.evaluate("document.querySelectorAll('.validator').length"), 3);
    assert.deepEqual([tab.problems, tab.requests.filter((url) => url.startsWith("http"))], [[], []]);
    await tab.close();
  });

  test("says what to do where there is no validator", async () => {
    const nobody = { list: { state: "absent" }, agents: new Map(), pods: { state: "absent" } } as const;
    const tab = await open(planFleet(statusObservation(nobody)));
    await see(tab, "No validators yet");
    fleets.show(planFleet(statusObservation({ ...nobody, list: { state: "unknown", detail: "forbidden" } })));
    await see(tab, "Validators: unknown");
    await close(tab);
  });

  const drawPictures = async (): Promise<void> => {
    const pictures = [
      { name: "dashboard-light", fleet: fleetOf(40, 17), hash: "" },
      { name: "dashboard-dark", fleet: fleetOf(300, 204), hash: "#validators/core-204", dark: true },
    ];
    for (const { fleet, hash, name, ...view } of pictures) {
      const tab = await open(fleet, { width: 1200, height: 720, ...view });
      await tab.evaluate(`location.hash = ${JSON.stringify(hash)}`);
      if (hash !== "") await see(tab, "core.waiting");
      const picture = shrinkPicture(await tab.picture());
      assert.ok(picture.length < 150_000, `${name} has ${picture.length} bytes`);
      await writeFile(`docs/pictures/${name}.png`, picture);
      await close(tab);
    }
  };
  if (isDrawing) test("is drawn for docs/cli.md", drawPictures);
}
