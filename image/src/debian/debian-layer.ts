// The Debian layer: libraries, programs for the mesh, CA certificates, and package metadata for scanners.
import { type Entry, file, folder, link } from "../entry.ts";
import { cachedDownload, fetchFile } from "../download.ts";
import { readDeb } from "../archive/deb.ts";
import { ImageError, messageOf, NoDebianError } from "../image-error.ts";
import { meshPrograms } from "../places.ts";
import type { Architecture } from "../platform.ts";
import { mirrorOf, type Mirrors } from "./mirror.ts";
import type { Pin, Pins } from "./pins.ts";
import { newestPins } from "./update-pins.ts";

/** The user that the container runs as. The ID is far above those of a node's usual accounts. */
export const user = { name: "gatewright", id: 65532 } as const;

export type DebianOptions = {
  readonly pins: Pins;
  readonly architecture: Architecture;
  readonly downloads: string;
  readonly mirrors: Mirrors;
  readonly offline: boolean;
  readonly env: NodeJS.ProcessEnv;
  readonly report: (line: string) => void;
};

export type DebianSystem = {
  readonly kind: "debian";
  readonly release: string;
  readonly packages: readonly Pin[];
  readonly entries: readonly Entry[];
};

/** Mirrors remove a version of a package soon after it is superseded. */
class SupersededPackageError extends NoDebianError {
  constructor(message: string) {
    super(message, "Build the Dockerfile, or use a mirror that keeps old versions: docs/contributing/image.md.");
  }
}

/**
 * Collects the pinned packages. If the mirror has replaced one of them, it takes the newest version of all, since only
 * those are sure to fit together.
 */
export async function buildDebianSystem(options: DebianOptions, findNewest = newestPins): Promise<DebianSystem> {
  try {
    return await unpackPackages(options.pins.packages[options.architecture], options);
  } catch (error) {
    if (!(error instanceof SupersededPackageError)) throw error;
    options.report(error.message);
    const newest = await findNewest(options).catch((cause: unknown) => {
      throw new SupersededPackageError(`${error.message} (${messageOf(cause).split("\n").at(-1)})`);
    });
    return await unpackPackages(newest, options);
  }
}

async function unpackPackages(packages: readonly Pin[], options: DebianOptions): Promise<DebianSystem> {
  const entries: Entry[] = [...skeletonEntries(options.architecture), ...etcEntries()];
  for (const pin of packages) {
    const { control, entries: all } = await readDeb(await fetchPin(pin, options));
    entries.push(...all.filter(({ path }) => isRuntimeFile(pin.name, path)));
    // Scanners look here for the packages of images without dpkg.
    entries.push(file(`var/lib/dpkg/status.d/${pin.name}`, control.replace(/\n*$/, "\n")));
    if (pin.name === "ca-certificates") entries.push(file("etc/ssl/certs/ca-certificates.crt", caBundleOf(all)));
  }
  return { kind: "debian", release: options.pins.release, packages, entries };
}

async function fetchPin(pin: Pin, { downloads, mirrors, offline, env, report }: DebianOptions): Promise<Uint8Array> {
  const what = `${pin.name} ${pin.version}`;
  return await cachedDownload(downloads, { algorithm: "sha256", hex: pin.sha256 }, what, async () => {
    if (offline) throw new ImageError(`${what} is not in the cache, and --offline fetches nothing`);
    const mirror = mirrorOf(pin.archive, mirrors, env);
    report(`fetching ${what}`);
    const fetched = await fetchFile(`${mirror}/${pin.path}`);
    if (fetched.kind === "found") return fetched.bytes;
    throw new SupersededPackageError(`${what} is not on ${mirror} any more`);
  });
}

/** Keeps a package's runtime files and its licence. */
function isRuntimeFile(name: string, path: string): boolean {
  if (/^usr\/share\/doc\/[^/]+\/copyright$/.test(path)) return true;
  if (Object.hasOwn(meshPrograms, name)) return path === meshPrograms[name];
  if (name === "ca-certificates") return path.startsWith("usr/share/ca-certificates/mozilla/");
  if (name === "base-files") return /^(etc\/(os-release|debian_version)|usr\/lib\/os-release)$/.test(path);
  // Files for converting character sets are left out, since Node has its own.
  return /^(usr\/)?lib/.test(path) && !path.includes("/gconv");
}

/** Concatenates the certificates, as `update-ca-certificates` does. */
function caBundleOf(entries: readonly Entry[]): string {
  const certificates = entries
    .filter(({ path }) => path.startsWith("usr/share/ca-certificates/") && path.endsWith(".crt"))
    .toSorted((a, b) => (a.path < b.path ? -1 : 1));
  return certificates
    .map((entry) => (entry.kind === "file" ? Buffer.from(entry.content).toString("utf8").trimEnd() : ""))
    .map((text) => `${text}\n`)
    .join("");
}

/**
 * The image's basic folders and links. Programs look for their libraries in /lib, but Debian keeps them in /usr/lib, so
 * /lib must be a link.
 */
const skeletonEntries = (architecture: Architecture): readonly Entry[] => [
  folder("tmp", 0o1777),
  folder("usr/bin"),
  folder("usr/sbin"),
  ...["bin", "sbin", "lib", ...(architecture === "amd64" ? ["lib64"] : [])].map((name) => link(name, `usr/${name}`)),
];

const etcEntries = (): readonly Entry[] => [
  file("etc/passwd", `root:x:0:0:root:/:/sbin/nologin\n${user.name}:x:${user.id}:${user.id}::/:/sbin/nologin\n`),
  file("etc/group", `root:x:0:\n${user.name}:x:${user.id}:\n`),
  // nft and conntrack look up protocols by name.
  file("etc/protocols", "tcp 6 TCP\n"),
  file("etc/nsswitch.conf", "hosts: files dns\n"),
];
