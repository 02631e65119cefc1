// The options of `npm run image` and `npm run deploy` that choose the operating system: a base image or a mirror.
import type { Mirrors } from "./debian/mirror.ts";
import { defaultBase } from "./system.ts";

export const systemUsage = `  --base IMAGE          build on this image, which needs glibc, libstdc++ and libatomic, in place of Debian's packages. Where no
                        mirror is known, the default is $GATEWRIGHT_DEFAULT_BASE, else ${defaultBase}
  --mirror URL          where Debian's packages are fetched (default: $GATEWRIGHT_DEBIAN_MIRROR, else the mirror that apt uses)
  --security-mirror URL the same for security updates (default: $GATEWRIGHT_DEBIAN_SECURITY_MIRROR, else the mirror that apt
                        uses, else the URL of the other mirror with -security at its end)`;

export const systemOptions = {
  base: { type: "string" },
  insecure: { type: "boolean", default: false },
  mirror: { type: "string" },
  "security-mirror": { type: "string" },
} as const;

export type SystemArguments = {
  readonly base: string | undefined;
  readonly insecureHost: string | undefined;
  readonly mirrors: Mirrors;
};

/** Returns an error message if the options contradict each other. */
export function parseSystemArguments(
  flags: Readonly<
    Partial<
      Record<"base" | "mirror" | "security-mirror" | "registry", string> & Record<"insecure" | "offline", boolean>
    >
  >,
): SystemArguments | string {
  const { base, mirror, "security-mirror": security } = flags;
  const other = (["mirror", "security-mirror", "offline"] as const).find((name) => flags[name]);
  if (base !== undefined && other !== undefined) return `give either --base or --${other}`;
  const mirrors = {
    ...(mirror !== undefined && { debian: mirror }),
    ...(security !== undefined && { "debian-security": security }),
  };
  return { base, mirrors, insecureHost: flags.insecure ? (flags.registry ?? base)?.split("/")[0] : undefined };
}
