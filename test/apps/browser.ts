import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { launchBrowser } from "../dashboard/support/browser.ts";
import { type Check, user, type Way } from "./application.ts";
import { timeoutMs } from "./machine.ts";

/** A check in Chromium, which may ask only once for the Gateway's password. */
export const inChromium =
  (check: (page: Page, way: Way) => Promise<void>): Check =>
  async (way) => {
    await using browser = await launchBrowser();
    const page = await browser.newPage({ baseURL: way.origin, ignoreHTTPSErrors: true });
    page.setDefaultTimeout(timeoutMs / 2);
    const session = await page.context().newCDPSession(page);
    let prompts = 0;
    // The page may have cancelled the request.
    session.on(
      "Fetch.requestPaused",
      ({ requestId }) => void session.send("Fetch.continueRequest", { requestId }).catch(() => undefined),
    );
    session.on("Fetch.authRequired", ({ requestId }) => {
      const response =
        prompts++ === 0
          ? ({ response: "ProvideCredentials", ...user } as const)
          : ({ response: "CancelAuth" } as const);
      void session.send("Fetch.continueWithAuth", { requestId, authChallengeResponse: response });
    });
    await session.send("Fetch.enable", { handleAuthRequests: true });
    await check(page, way);
    assert.equal(prompts, way.origin.startsWith("https:") ? 1 : 0);
  };
