// Finds the mirror's newest versions of the pinned packages, which apt verifies with Debian's signature.
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { ImageError } from "../image-error.ts";
import type { Architecture } from "../platform.ts";
import { mustRun } from "../run-command.ts";
import { type Archive, archives, mirrorOf, type Mirrors } from "./mirror.ts";
import { type Pin, type Pins, pinsFile, readPins } from "./pins.ts";

const keyring = "/usr/share/keyrings/debian-archive-keyring.gpg";

type PinLookupOptions = {
  readonly pins: Pins;
  readonly architecture: Architecture;
  readonly mirrors: Mirrors;
  readonly env: NodeJS.ProcessEnv;
  readonly report: (line: string) => void;
};

export async function updatePins(options: Omit<PinLookupOptions, "pins" | "architecture">): Promise<void> {
  const old = await readPins();
  const update = (architecture: Architecture) => newestPins({ ...options, pins: old, architecture });
  const pins: Pins = { release: old.release, packages: { amd64: await update("amd64"), arm64: await update("arm64") } };
  await writeFile(pinsFile, `${JSON.stringify(pins, undefined, 2)}\n`);
}

/** The newest versions of the pinned packages. */
export async function newestPins({
  pins,
  architecture,
  mirrors,
  env,
  report,
}: PinLookupOptions): Promise<readonly Pin[]> {
  if (!existsSync(keyring)) throw new ImageError("verifying new packages needs apt and debian-archive-keyring");
  report(`asking for the packages of Debian ${pins.release} for ${architecture}`);
  const old = pins.packages[architecture];
  const names = old.map(({ name }) => name);
  const found = await queryAptForPins(pins.release, architecture, names, (archive) => mirrorOf(archive, mirrors, env));
  for (const [i, { name, version }] of found.entries())
    if (version !== old[i]?.version) report(`${architecture}: ${name} ${old[i]?.version} becomes ${version}`);
  return found;
}

/** Runs apt with separate lists and settings, so that it neither reads nor changes the machine's. */
async function queryAptForPins(
  release: string,
  architecture: Architecture,
  names: readonly string[],
  urlOf: (archive: Archive) => string,
): Promise<readonly Pin[]> {
  const root = await mkdtemp(path.join(tmpdir(), "gatewright-apt-"));
  try {
    for (const folder of ["etc/apt.conf.d", "etc/preferences.d", "etc/sources.list.d", "state/lists/partial", "cache"])
      await mkdir(path.join(root, folder), { recursive: true });
    await writeFile(path.join(root, "state/status"), "");
    const source = (archive: Archive, suite: string) => `deb [signed-by=${keyring}] ${urlOf(archive)} ${suite} main\n`;
    const sources = [
      source("debian", release),
      source("debian", `${release}-updates`),
      source("debian-security", `${release}-security`),
    ];
    await writeFile(path.join(root, "etc/sources.list"), sources.join(""));
    const settings = [
      `Dir::Etc=${root}/etc`,
      `Dir::State=${root}/state`,
      `Dir::State::status=${root}/state/status`,
      `Dir::Cache=${root}/cache`,
      `APT::Architecture=${architecture}`,
      `APT::Architectures::=${architecture}`,
      "Acquire::Languages=none",
      "APT::Update::Error-Mode=any",
    ].flatMap((setting) => ["-o", setting]);
    await mustRun(["apt-get", ...settings, "-qq", "update"], root);
    const shown = await mustRun(["apt-cache", ...settings, "show", "--no-all-versions", ...names], root);
    const pins = parseAptCacheShow(shown);
    return names.map((name) => {
      const pin = pins.find((found) => found.name === name);
      if (pin === undefined) throw new ImageError(`Debian ${release} has no package ${name} for ${architecture}`);
      return pin;
    });
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}

/** Parses the output of `apt-cache show`. */
export function parseAptCacheShow(text: string): readonly Pin[] {
  return text
    .split(/\n\n+/)
    .filter((block) => block.trim() !== "")
    .map((block) => {
      const field = (name: string) => new RegExp(`^${name}: (.*)$`, "m").exec(block)?.[1] ?? "";
      const file = field("Filename");
      const archive = archives[file.startsWith("pool/updates/") ? 1 : 0];
      return { name: field("Package"), version: field("Version"), archive, path: file, sha256: field("SHA256") };
    });
}
