import { copyFile } from "node:fs/promises";
import { findChromium } from "../dashboard/support/browser.ts";
import type { Application } from "./application.ts";
import { inChromium } from "./browser.ts";
import { python, script, withCurl } from "./programs.ts";

export const django: Application = {
  name: "Django on Gunicorn, with Chromium and curl",
  start: async ({ folder, port, serve }) => {
    findChromium();
    await copyFile(script("django_site.py"), `${folder}/django_site.py`);
    // As in a cluster, Gunicorn does not trust Envoy's address.
    await serve([
      await python(),
      "-m",
      "gunicorn",
      `--bind=127.0.0.1:${port}`,
      "--threads=16",
      "--preload",
      "--forwarded-allow-ips=",
      "django_site",
    ]);
  },
  cure: { text: "`SECURE_PROXY_SSL_HEADER` in Django's settings" },
  checks: {
    "logs in to the admin site, and saves a form": inChromium(async (page, { id }) => {
      await page.goto("/admin/auth/group/add/");
      for (const field of ["username", "password"]) await page.locator(`#id_${field}`).fill("ann");
      await page.keyboard.press("Enter");
      await page.locator("#id_name").fill(id);
      await page.locator("[name=_save]").click();
      await page.getByText("was added successfully").waitFor();
    }),
    "accepts a PUT with the ETag of a GET": withCurl(
      'ask --etag-save etag $ORIGIN/document; ask -X PUT -H "if-match: $(cat etag)" $ORIGIN/document',
    ),
    "runs a GET of 12 s once": withCurl('test "$(ask $ORIGIN/slow/$ID)" = 1'),
    "runs a POST once, although its connection breaks": withCurl(
      'if ask -d a $ORIGIN/crash/$ID; then exit 1; fi; test "$(ask $ORIGIN/count/$ID)" = 2',
    ),
    "takes an upload of 20 s, and streams it back as slowly": withCurl(
      "head -c 20M /dev/urandom > file; ask --limit-rate 1M -T file $ORIGIN/echo | cmp - file",
    ),
  },
};
