// Paths in the image.

export const appFolder = "app";

export const nodePath = "usr/local/bin/node";

/** The command, and the container's entry point. */
export const launcherPath = "usr/local/bin/gatewright";

export const sbomPath = "usr/share/doc/gatewright/sbom.spdx.json";

/** The programs that `gatewright node` runs, by Debian's package. */
export const meshPrograms: Readonly<Record<string, string>> = {
  conntrack: "usr/sbin/conntrack",
  iproute2: "usr/bin/ip",
  nftables: "usr/sbin/nft",
};

/** The image's default environment. */
export const environment: Readonly<Record<string, string>> = {
  PATH: "/usr/local/bin:/usr/bin:/usr/sbin",
  // Node trusts these CAs in addition to its built-in ones. An admin can mount another file here.
  SSL_CERT_FILE: "/etc/ssl/certs/ca-certificates.crt",
  // The cache is in /tmp, which is usually a writable mount, while the root file system may be read-only.
  GATEWRIGHT_CACHE: "/tmp/gatewright",
  // `--max-semi-space-size` (in MiB) keeps V8's young generation small. By default it grows with the available
  // memory, up to 128 MiB, and all of it stays resident. With 10,000 routes, the value 16 would save a fifth of the
  // start's CPU, and take about 30 MiB more.
  // The second flag lets the heap take 80 % of the container's limit. By default V8 gives up at half of it.
  NODE_OPTIONS: "--max-semi-space-size=4 --max-old-space-size-percentage=80",
};
