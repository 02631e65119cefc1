import { setTimeout } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import { bundlePage } from "../../operator/src/inspect/dashboard/page.ts";
import { launchBrowser } from "../dashboard/support/browser.ts";
import { manyRoutes, openShop, route, rule } from "../dashboard/support/shop.ts";
import { cpuMs } from "./process-usage.ts";

/** Resolves after the first frame that has the text. */
const shown = (page: Page, text: string) =>
  page.evaluate(`new Promise(function look(resolve) {
    if (document.body.textContent.includes(${JSON.stringify(text)})) requestAnimationFrame(() => setTimeout(resolve));
    else setTimeout(look, 10, resolve);
  })`);

/** Measures the page in Chromium against standalone mode. */
export async function benchDashboard(routes = 10_000): Promise<number> {
  const times: Record<string, string[]> = {};
  const browser = await launchBrowser();
  const shop = await openShop({ "many.yaml": manyRoutes(routes) });
  try {
    for (let run = 0; run < 5; run++) {
      const page = await browser.newPage();
      const devtools = await page.context().newCDPSession(page);
      await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
      const clocks = async () => {
        const { metrics } = await devtools.send("Performance.getMetrics");
        const pageMs = 1000 * (metrics.find(({ name }) => name === "ThreadTime")?.value ?? Number.NaN);
        return [performance.now(), await cpuMs(shop.product.process.pid ?? 0), pageMs];
      };
      const measure = async (what: string, act: () => Promise<unknown>, text: string) => {
        // The pause varies, so that edits meet different phases of the stream.
        await setTimeout(1_000 + 50 * run);
        const before = await clocks();
        await act();
        await shown(page, text);
        (times[what] ??= []).push(
          (await clocks()).map((ms, index) => Math.round(ms - (before[index] ?? 0))).join(" / "),
        );
      };
      const edited = route("shop/edited", "shop.example.com", [rule(`run-${run}`, "/edited", "front")]);
      await measure("open", () => page.goto(shop.link), "team-0");
      await page.getByRole("searchbox").focus();
      await measure("search", () => page.keyboard.insertText("shop/"), "rule cart");
      await measure("edit", () => shop.product.write("edited.yaml", edited), `run-${run}`);
      await measure("explain", () => page.getByText("rule cart").click(), "9 of 10");
      await page.close();
    }
  } finally {
    await browser.close();
    await shop.close();
  }
  const bytes = [...(await bundlePage()).values()].reduce((sum, file) => sum + gzipSync(file).length, 0);
  console.log(`${routes} routes; the page has ${bytes} bytes gzipped`);
  console.log("Milliseconds in each run: elapsed / CPU of the server / CPU of the page's main thread");
  console.table(times);
  return 0;
}
