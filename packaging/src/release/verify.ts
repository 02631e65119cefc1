// Checks from outside that the registries serve a built release, and that the expected signer has signed it.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { transferChart, untilPublished } from "./registries.ts";
import { chartsRepository, checksumsFile, imageRepository, readRelease, releaseAssetPath } from "./release-folder.ts";
import { ReleaseError, report, run } from "./run.ts";
import { verifyingOptions } from "./signing.ts";

export type VerifyOptions = {
  readonly folder: string;
  readonly npmRegistry: string;
  readonly key: string | undefined;
  readonly identity: string | undefined;
  /** How long to wait for npm to show the packages. */
  readonly waitMs: number;
};

export async function verifyRelease({ folder, npmRegistry, key, identity, waitMs }: VerifyOptions): Promise<void> {
  const verifying = verifyingOptions(key, identity);
  const cosign = (command: string, ...args: readonly string[]) => run(["cosign", command, ...verifying, ...args]);
  const provenance = "--type=slsaprovenance1";
  const release = readRelease(folder);
  const { version, registry } = release;

  const checksums = releaseAssetPath(folder, checksumsFile);
  await cosign("verify-blob", `--bundle=${checksums}.sigstore.json`, checksums);
  await cosign("verify-blob-attestation", provenance, `--bundle=${checksums}.provenance.sigstore.json`, checksums);
  report("the files have their signature and provenance");

  const image = `${imageRepository(registry)}:${version}`;
  if (!(await cosign("verify", image)).includes(release.digest))
    throw new ReleaseError(`${image} is not the image that was built, ${release.digest}`);
  await cosign("verify-attestation", provenance, image);
  for (const { digest } of release.platforms)
    await cosign("verify-attestation", "--type=spdxjson", `${imageRepository(registry)}@${digest}`);
  report("the image has its signature, provenance and SBOMs");

  const pulled = mkdtempSync(path.join(tmpdir(), "gatewright-chart-"));
  try {
    const source = `oci://${chartsRepository(registry)}/gatewright`;
    const chart = await transferChart(release, ["pull", source, `--version=${version}`, `--destination=${pulled}`]);
    if (!readFileSync(path.join(pulled, release.chart)).equals(readFileSync(releaseAssetPath(folder, release.chart))))
      throw new ReleaseError(`${source} ${version} is not the chart that was built`);
    await cosign("verify", chart);
    await cosign("verify-attestation", provenance, chart);
  } finally {
    rmSync(pulled, { recursive: true });
  }
  report("the chart has its signature and provenance");

  await untilPublished(folder, release, npmRegistry, { waitMs });
  report("the npm packages are those that were built");
}
