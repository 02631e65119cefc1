// Publishes and signs a built release. After a failure it can run again.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { provenanceOf } from "./provenance.ts";
import { isPublished, npmOptions, publishPackage, pushReleasedImage, transferChart } from "./registries.ts";
import { chartsRepository, checksumsFile, imageRepository, readRelease, releaseAssetPath } from "./release-folder.ts";
import { report, run } from "./run.ts";
import { signingOptions } from "./signing.ts";

export type PublishOptions = {
  readonly folder: string;
  readonly npmRegistry: string;
  readonly key: string | undefined;
};

export async function publishRelease({ folder, npmRegistry, key }: PublishOptions): Promise<void> {
  const signing = signingOptions(key, process.env);
  const cosign = (command: string, ...args: readonly string[]) => run(["cosign", command, ...signing, ...args]);
  const release = readRelease(folder);
  const { version, registry } = release;
  // Ask npm first. If it has this version with other content, publishing stops before it replaces that version's image and chart.
  const arePublished = await Promise.all(
    release.packages.map((each) => isPublished(folder, version, each, npmRegistry)),
  );

  const predicate = path.join(folder, "provenance.json");
  writeFileSync(predicate, JSON.stringify(await provenanceOf(version, process.env)));
  const provenance = ["--type=slsaprovenance1", `--predicate=${predicate}`];
  const checksums = releaseAssetPath(folder, checksumsFile);
  await cosign("sign-blob", `--bundle=${checksums}.sigstore.json`, checksums);
  await cosign("attest-blob", ...provenance, `--bundle=${checksums}.provenance.sigstore.json`, checksums);

  report(`pushed ${await pushReleasedImage(folder, release, registry)}`);
  const image = `${imageRepository(registry)}@${release.digest}`;
  await cosign("sign", "--recursive", image);
  await cosign("attest", ...provenance, image);
  for (const { digest, sbom } of release.platforms)
    await cosign(
      "attest",
      "--type=spdxjson",
      `--predicate=${releaseAssetPath(folder, sbom)}`,
      `${imageRepository(registry)}@${digest}`,
    );

  const chart = await transferChart(release, [
    "push",
    releaseAssetPath(folder, release.chart),
    `oci://${chartsRepository(registry)}`,
  ]);
  await cosign("sign", chart);
  await cosign("attest", ...provenance, chart);
  report(`pushed ${chart}`);

  // The npm packages come last, because npm never lets a version be published again.
  // With trusted publishing, npm adds provenance wherever it can. Asking for it would fail in a private repository.
  const options = [
    `--tag=${version.includes("-") ? "next" : "latest"}`,
    ...(key === undefined ? [] : ["--provenance=false"]),
    ...npmOptions(npmRegistry),
  ];
  for (const [index, { name, file }] of release.packages.entries()) {
    const isNew = !arePublished[index] && (await publishPackage(folder, file, options));
    report(`${isNew ? "published" : "found"} ${name}@${version}`);
  }
}
