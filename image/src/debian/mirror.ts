// Chooses Debian mirrors from the options, the environment, or the local apt configuration.
import { spawnSync } from "node:child_process";
import { ImageError, NoDebianError } from "../image-error.ts";

/** Debian has one archive for releases and one for security updates. */
export const archives = ["debian", "debian-security"] as const;
export type Archive = (typeof archives)[number];

export type Mirrors = Readonly<Partial<Record<Archive, string>>>;

const mirrorVariables = {
  debian: "GATEWRIGHT_DEBIAN_MIRROR",
  "debian-security": "GATEWRIGHT_DEBIAN_SECURITY_MIRROR",
} as const;
const mirrorFlags = { debian: "--mirror", "debian-security": "--security-mirror" } as const;

/** The URL of an archive, without a slash at its end. */
export function mirrorOf(archive: Archive, explicitMirrors: Mirrors, env: NodeJS.ProcessEnv, apt = aptMirrors): string {
  const url = explicitMirrors[archive] ?? (env[mirrorVariables[archive]] || apt()[archive]);
  // Most mirrors have the two archives side by side.
  if (url === undefined && archive === "debian-security")
    return `${mirrorOf("debian", explicitMirrors, env, apt)}-security`;
  if (url === undefined)
    throw new NoDebianError(
      "no mirror of Debian is known",
      `Set $${mirrorVariables.debian} to the URL of one (https://www.debian.org/mirror/list), or build the Dockerfile.`,
    );
  if (!/^https?:\/\//.test(url) || !URL.canParse(url))
    throw new ImageError(`the mirror ${url} is not reached by HTTP: give one that is, as ${mirrorFlags[archive]} URL`);
  return url.replace(/\/+$/, "");
}

/** The mirrors that apt reaches by HTTP; none if apt is not installed. */
function aptMirrors(): Mirrors {
  const format = "$(ORIGIN) $(CREATED_BY) $(CODENAME) $(REPO_URI)";
  const { stdout } = spawnSync("apt-get", ["indextargets", "--format", format], { encoding: "utf8" });
  return parseAptIndexTargets(stdout ?? "");
}

export function parseAptIndexTargets(text: string): Mirrors {
  const found: { -readonly [archive in Archive]?: string } = {};
  for (const line of text.split("\n")) {
    const [origin, createdBy, codename = "", uri] = line.split(" ");
    if (origin !== "Debian" || createdBy !== "Packages" || !uri?.startsWith("http")) continue;
    found[codename.endsWith("-security") ? "debian-security" : "debian"] ??= uri;
  }
  return found;
}
