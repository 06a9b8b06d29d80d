import type { Chromium } from "./Chromium.ts";

export interface View {
  readonly width?: number;
  readonly height?: number;
  readonly dark?: boolean;
}

interface Evaluation {
  readonly result: { readonly value: unknown };
  readonly exceptionDetails?: { readonly exception?: { readonly description?: string } };
}

/** A browser tab that records its errors and requests. */
export class Tab {
  /** Errors and Content Security Policy violations. */
  readonly problems: string[] = [];
  /** The requested URLs. */
  readonly requests: string[] = [];
  readonly #browser: Chromium;
  readonly #session: string;

  private constructor(browser: Chromium, session: string) {
    this.#browser = browser;
    this.#session = session;
    browser.listen(session, ({ method, params = {} }) => {
      if (method === "Runtime.exceptionThrown" || method === "Log.entryAdded")
        this.problems.push(JSON.stringify(params));
      if (method === "Network.requestWillBeSent")
        this.requests.push((params["request"] as { readonly url: string }).url);
    });
  }

  static async open(browser: Chromium, url: string, view: View = {}): Promise<Tab> {
    const { targetId } = (await browser.call("Target.createTarget", { url: "about:blank" })) as {
      targetId: string;
    };
    const attached = await browser.call("Target.attachToTarget", { targetId, flatten: true });
    const tab = new Tab(browser, (attached as { sessionId: string }).sessionId);
    for (const domain of ["Page", "Runtime", "Log", "Network"]) await tab.call(`${domain}.enable`);
    await tab.look(view);
    await tab.call("Page.navigate", { url });
    return tab;
  }

  async call(method: string, params?: object): Promise<unknown> {
    return this.#browser.call(method, params, this.#session);
  }

  async look({ dark = false, height = 800, width = 1280 }: View): Promise<void> {
    await this.call("Emulation.setDeviceMetricsOverride", {
      width,
      height,
      deviceScaleFactor: 1,
      mobile: false,
    });
    const features = [{ name: "prefers-color-scheme", value: dark ? "dark" : "light" }];
    await this.call("Emulation.setEmulatedMedia", { features });
  }

  /** Evaluates an expression in the page and returns its JSON value. */
  async evaluate<T>(expression: string): Promise<T> {
    const options = { expression, awaitPromise: true, returnByValue: true };
    const { exceptionDetails, result } = (await this.call("Runtime.evaluate", options)) as Evaluation;
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? expression);
    return result.value as T;
  }

  /** Presses a key as a person does, such as `/`, `Enter` or `ArrowDown`. */
  async press(key: string): Promise<void> {
    const text = key.length === 1 ? { text: key } : key === "Enter" ? { text: "\r" } : {};
    const codes: Readonly<Record<string, number>> = {
      Enter: 13,
      Escape: 27,
      ArrowUp: 38,
      ArrowDown: 40,
      Tab: 9,
    };
    const event = { key, windowsVirtualKeyCode: codes[key] ?? key.charCodeAt(0), ...text };
    await this.call("Input.dispatchKeyEvent", { type: "keyDown", ...event });
    await this.call("Input.dispatchKeyEvent", { type: "keyUp", ...event });
  }

  /** Takes a PNG screenshot. */
  async picture(): Promise<Buffer> {
    const { data } = (await this.call("Page.captureScreenshot", { format: "png" })) as { data: string };
    return Buffer.from(data, "base64");
  }

  async close(): Promise<void> {
    await this.call("Page.close");
  }
}
