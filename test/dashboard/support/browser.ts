import axe from "axe-core";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { needProgram } from "../../support/needs.ts";

export const findChromium = (): string => process.env["GATEWRIGHT_CHROMIUM"] ?? needProgram("chromium");

export const launchBrowser = (executablePath = findChromium()): Promise<Browser> =>
  chromium.launch({
    executablePath,
    args: [
      "--disable-gpu",
      "--disable-quic",
      "--disable-background-networking",
      "--disable-component-update",
      "--disable-sync",
    ],
  });

export type Visit = {
  readonly page: Page;
  /** Exceptions, violations of the content security policy, and requests to other origins. */
  readonly faults: readonly string[];
};

export async function visit(browser: Browser, link: string, options: BrowserContextOptions = {}): Promise<Visit> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 }, ...options });
  const faults: string[] = [];
  page.on("pageerror", ({ message }) => faults.push(message));
  page.on("request", (request) => {
    if (new URL(request.url()).origin !== new URL(link).origin) faults.push(request.url());
  });
  await page.addInitScript(
    `addEventListener("securitypolicyviolation", (event) => { throw new Error(event.violatedDirective + " " + event.blockedURI); })`,
  );
  await page.goto(link);
  return { page, faults };
}

export async function openTab(page: Page, name: string): Promise<void> {
  await page.getByRole("link", { name }).click();
  await page.locator('[aria-current="page"]', { hasText: name }).waitFor();
}

/** What axe finds with all its default rules, and whether the page is wider than the window. */
export async function accessibilityFaults(page: Page): Promise<readonly string[]> {
  if (await page.evaluate("window.axe === undefined")) await page.evaluate(axe.source);
  const { violations } = await page.evaluate<axe.AxeResults>(
    `axe.run({ preload: false, resultTypes: ["violations"] })`,
  );
  const overflows = await page.evaluate(
    `[...document.querySelectorAll("html, dialog")].some((each) => each.scrollWidth > each.clientWidth)`,
  );
  return [
    ...violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`),
    ...(overflows ? ["it scrolls sideways"] : []),
  ];
}
