// A lab and a temporary folder that belong to one suite.
import { randomBytes } from "node:crypto";
import { mkdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { type Lab, openLab, type UpOptions } from "../index.ts";

export type OwnLab = {
  readonly lab: Lab;
  /** Exists from `startLab` until `removeLab`. */
  readonly folder: string;
  /** Starts an empty cluster, also if an earlier run has left one behind. */
  readonly startLab: (options?: UpOptions) => Promise<void>;
  readonly removeLab: () => Promise<void>;
};

/** Creates nothing yet, so a suite can call it although its tests are skipped. */
export function ownLab(name: string): OwnLab {
  const lab = openLab({ name });
  const folder = path.join(tmpdir(), `${name}-${randomBytes(3).toString("hex")}`);
  return {
    lab,
    folder,
    startLab: async (options) => {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await lab.down();
      // The Envoys of a new installation drain for a minute, which no test needs.
      await lab.up({ maxGraceSeconds: 30, ...options });
    },
    removeLab: async () => {
      await lab.down();
      await rm(folder, { recursive: true, force: true });
    },
  };
}
