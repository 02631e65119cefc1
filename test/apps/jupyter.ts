import { hash, randomUUID } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { findChromium } from "../dashboard/support/browser.ts";
import { poll } from "../support/wait.ts";
import type { Application } from "./application.ts";
import { inChromium } from "./browser.ts";
import { python } from "./programs.ts";

const password = randomUUID();
const notebook = {
  nbformat: 4,
  nbformat_minor: 4,
  metadata: { kernelspec: { name: "python3", display_name: "Python 3" } },
  cells: [],
};
let root: string;

export const jupyter: Application = {
  name: "JupyterLab, in Chromium",
  start: async ({ folder, port, serve }) => {
    findChromium();
    root = folder;
    await serve([
      await python(),
      "-m",
      "jupyterlab",
      "--no-browser",
      "--allow-root",
      "--ip=127.0.0.1",
      `--port=${port}`,
      `--PasswordIdentityProvider.hashed_password=sha256:salt:${hash("sha256", `${password}salt`)}`,
      "--IdentityProvider.token=",
      "--LabApp.news_url=None",
      "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate",
      "--LabApp.extension_manager=readonly",
      "--LanguageServerManager.autodetect=False",
    ]);
  },
  cure: { text: "a password in place of its token, since that uses `Authorization` too" },
  checks: {
    "logs in, runs a cell, and saves the notebook": inChromium(async (page, { id }) => {
      const file = `${id}/a b.ipynb`;
      await writeFile(`${root}/${file}`, JSON.stringify(notebook));
      await page.goto(`/lab/workspaces/${id}/tree/${file}`);
      await page.locator("#password_input").fill(password);
      await page.keyboard.press("Enter");
      await page.getByText("| Idle").waitFor();
      await page.locator(".jp-Notebook .cm-content").fill("111111 * 111111");
      await page.keyboard.press("Shift+Enter");
      await page.getByText("12345654321").waitFor();
      await page.keyboard.press("Control+s");
      await poll(
        "the saved result",
        async () => (await readFile(`${root}/${file}`, "utf8")).includes("12345654321") || undefined,
      );
    }),
  },
};
