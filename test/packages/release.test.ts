// The steps of the release workflow, against registries on loopback. A small image and small packages stand in for the real ones,
// unless GATEWRIGHT_RELEASE=whole.
import assert from "node:assert/strict";
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { assembleImage } from "../../image/src/assemble.ts";
import { readPins } from "../../image/src/debian/pins.ts";
import { file } from "../../image/src/entry.ts";
import { architectures } from "../../image/src/platform.ts";
import { readLock, readManifest, readSourceRevision } from "../../image/src/project.ts";
import { completeRelease } from "../../packaging/src/release/build.ts";
import { provenanceOf } from "../../packaging/src/release/provenance.ts";
import {
  checksumsOf,
  ociLayoutPath,
  readRelease,
  releaseAssetPath,
} from "../../packaging/src/release/release-folder.ts";
import { mustRun } from "../lab/run-command.ts";
import { needProgram } from "../support/needs.ts";
import { type Registry, startRegistry } from "../support/registry.ts";
import { type NpmRegistry, needReleaseTools, releaseTools, startNpmRegistry } from "../support/release-tools.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const root = path.resolve(import.meta.dirname, "../..");
const workflowFile = path.join(root, ".github/workflows/release.yaml");
const workflowFiles = globSync(path.join(root, ".github/workflows/*.yaml"));
const workflowTexts = workflowFiles.map((name) => readFileSync(name, "utf8")).join("\n");
const manifest = await readManifest();
const { version } = manifest;

async function buildSmallRelease(folder: string, registry: string): Promise<void> {
  const entries = (name: string) => [file(name, Buffer.from(name))];
  const { release, packages } = await readPins();
  const platforms = architectures.map((architecture) => ({
    architecture,
    system: { kind: "debian" as const, release, packages: packages[architecture], entries: entries("a") },
    contents: {
      node: entries(architecture),
      dependencies: entries("b"),
      gatewright: entries("c"),
    },
  }));
  const inputs = { manifest, lock: await readLock(), source: readSourceRevision({}) };
  const places = { output: ociLayoutPath(folder), cache: path.join(folder, "cache") };
  await assembleImage({ ...inputs, ...places, platforms, bundled: [], report: () => undefined });
  mkdirSync(releaseAssetPath(folder));
  mkdirSync(path.join(folder, "package"));
  writeFileSync(path.join(folder, "package/package.json"), JSON.stringify({ name: "@gatewright/check", version }));
  await mustRun(["tar", "czf", releaseAssetPath(folder, `gatewright-check-${version}.tgz`), "-C", folder, "package"]);
  await completeRelease({ folder, version, registry });
}

describe("a release", function () {
  this.timeout(30 * 60_000);
  const ownPath = process.env["PATH"];
  const work = temporaryFolder("release");
  let folder: string;
  let env: NodeJS.ProcessEnv;
  let oci: Registry | undefined;
  let npm: NpmRegistry | undefined;
  let registry: string;

  const run = (...command: readonly string[]) => mustRun(command, { env });
  const step = (name: string, ...args: readonly string[]) =>
    run("npm", "run", "--silent", `release:${name}`, "--", `--folder=${folder}`, `--npm-registry=${npm?.url}`, ...args);
  const key = (name: string) => `--key=${path.join(work, name)}`;
  /** Returns the option for a copy of the release in which one file differs. */
  function changed(name: string, keepsChecksums: boolean): string {
    const copy = mkdtempSync(path.join(work, "copy-"));
    cpSync(releaseAssetPath(folder), releaseAssetPath(copy), { recursive: true });
    writeFileSync(releaseAssetPath(copy, name), "other");
    if (!keepsChecksums) writeFileSync(releaseAssetPath(copy, "SHA256SUMS"), checksumsOf(copy));
    return `--folder=${copy}`;
  }

  before(async () => {
    const tools = await needReleaseTools();
    needProgram("docker-registry");
    process.env["PATH"] = tools;
    folder = path.join(work, "release");
    [oci, npm] = await Promise.all([startRegistry(), startNpmRegistry(work)]);
    registry = `127.0.0.1:${await oci.serveOpenly({})}/gatewright`;
    // Without the caller's credentials and workflow identity. Requests to other hosts would go to a closed port.
    const closed = "http://127.0.0.1:1";
    env = { PATH: tools, HOME: work, COSIGN_PASSWORD: "", npm_config_userconfig: npm.npmrc };
    env = { ...env, HTTPS_PROXY: closed, HTTP_PROXY: closed, NO_PROXY: "127.0.0.1" };
    for (const name of ["own", "other"])
      await run("cosign", "generate-key-pair", `--output-key-prefix=${path.join(work, name)}`);
    const options = [`--folder=${folder}`, `--tag=v${version}`, `--registry=${registry}`];
    if (process.env["GATEWRIGHT_RELEASE"] === "whole") await mustRun(["npm", "run", "release:build", "--", ...options]);
    else await buildSmallRelease(folder, registry);
    await step("publish", key("own.key"));
  });
  after(async () => {
    process.env["PATH"] = ownPath;
    await Promise.all([oci?.remove(), npm?.stop()]);
    if (work) rmSync(work, { recursive: true });
  });

  it("has a workflow that actionlint accepts, whose scripts exist, and which publishes after the gate and the trial", async () => {
    await run("actionlint", ...workflowFiles);
    const text = readFileSync(workflowFile, "utf8");
    const { scripts } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8"));
    for (const [, name = ""] of workflowTexts.matchAll(/npm run (\S+)/g)) assert.ok(name in scripts, name);
    const workflow = parse(text);
    assert.deepEqual(workflow.jobs.publish.needs, ["gate", "try"]);
    assert.equal(workflow.env.TOOLS, releaseTools.join(" "));
  });

  it("runs no step in a login shell, where .bash_logout can fail a step that calls exit", () =>
    assert.doesNotMatch(workflowTexts, /shell: bash -\w*l/));

  it("names each action by its commit, since whoever moves a tag could publish", () => {
    const actions = [...workflowTexts.matchAll(/uses: (?!\.\/)(.*)/g)];
    assert.ok(actions.length > 0);
    for (const [, action = ""] of actions) assert.match(action, /^\S+@[0-9a-f]{40} # v\d+\.\d+\.\d+$/);
  });

  it("verifies with the signer's key, and with no other", async () => {
    await step("verify", key("own.pub"));
    await assert.rejects(step("verify", key("other.pub")), /cosign verify-blob .* failed/);
    const image = `${registry}/operator:${version}`;
    await assert.rejects(run("cosign", "verify", key("other.pub"), "--insecure-ignore-tlog", image));
  });

  it("has an image for two processors, each with its own SBOM, and the commit in its provenance", async () => {
    async function attested(type: string, reference: string) {
      const options = [key("own.pub"), "--insecure-ignore-tlog", `--type=${type}`];
      const envelope = await run("cosign", "verify-attestation", ...options, `${registry}/operator${reference}`);
      return JSON.parse(Buffer.from(JSON.parse(envelope).payload, "base64").toString()).predicate;
    }
    const sboms = await Promise.all(
      readRelease(folder).platforms.map(({ digest }) => attested("spdxjson", `@${digest}`)),
    );
    assert.deepEqual(
      sboms.map(({ name }) => name),
      ["amd64", "arm64"].map((architecture) => `gatewright-${version}-linux-${architecture}`),
    );
    const { buildDefinition } = await attested("slsaprovenance1", `:${version}`);
    const commit = await mustRun(["git", "rev-parse", "HEAD"]);
    assert.equal(buildDefinition.resolvedDependencies[0].digest.gitCommit, commit.trim());
  });

  it("has a chart and manifests that name the image by its digest", async () => {
    const image = `${registry}/operator:${version}@${readRelease(folder).digest}`;
    const chart = [`oci://${registry}/charts/gatewright`, `--version=${version}`, "--plain-http"];
    assert.ok((await run("helm", "template", "gatewright", ...chart)).includes(image));
    assert.ok(readFileSync(releaseAssetPath(folder, "install.yaml"), "utf8").includes(image));
  });

  it("can be published again after a failure, but not with other content", async () => {
    await step("publish", key("own.key"));
    const other = changed(`gatewright-check-${version}.tgz`, false);
    await assert.rejects(step("publish", key("own.key"), other), /check@\S+ is published with other content/);
  });

  it("refuses changed files, a wrong tag, and to sign without a key outside of a workflow", async () => {
    const other = changed("install.yaml", true);
    await assert.rejects(step("publish", key("own.key"), other), /changed since the build: install\.yaml/);
    await assert.rejects(step("build", "--tag=v99.0.0", `--registry=${registry}`), /the tag is v99\.0\.0, but/);
    await assert.rejects(step("publish"), /give --key/);
  });

  it("names the workflow and its run in the provenance", async () => {
    const { buildDefinition, runDetails } = JSON.parse(
      JSON.stringify(
        await provenanceOf(version, {
          GITHUB_SERVER_URL: "https://git.example",
          GITHUB_REPOSITORY: "team/gatewright",
          GITHUB_REF: "refs/tags/v1",
          GITHUB_WORKFLOW_REF: "team/gatewright/.github/workflows/release.yaml@refs/tags/v1",
          GITHUB_RUN_ID: "7",
          GITHUB_RUN_ATTEMPT: "1",
        }),
      ),
    );
    assert.equal(buildDefinition.externalParameters.workflow.path, ".github/workflows/release.yaml");
    assert.equal(runDetails.metadata.invocationId, "https://git.example/team/gatewright/actions/runs/7/attempts/1");
  });
});
