// The template that protects the mesh, rendered by Helm against a stand-in for the API server. It runs where Helm has been built.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildReleaseFiles } from "../../charts/src/release.ts";
import { type HttpServer, startHttpServer } from "../../operator/src/cluster/kubernetes/testing/index.ts";
import { findProgram } from "../lab/build.ts";
import { helmProgram, runCommand } from "../lab/index.ts";
import { skipWithout } from "../support/needs.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

describe("A Helm upgrade without the value mesh", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("helm");
  let helm = "";
  let server: HttpServer;

  before(async () => {
    const { path: file, built } = await findProgram(helmProgram);
    if (!built) skipWithout("the Helm that `npm run conformance -- --prepare` builds");
    helm = file;
    mkdirSync(path.join(folder, "templates"));
    writeFileSync(path.join(folder, "Chart.yaml"), "{apiVersion: v2, name: guard, version: 1.0.0}");
    const template = buildReleaseFiles({ version: "0.1.0", image: "example.com/a" }).get(
      "gatewright-chart/templates/mesh-guard.yaml",
    );
    writeFileSync(path.join(folder, "templates/guard.yaml"), template ?? "");
  });

  type Cluster = { readonly hasDaemonSet?: boolean; readonly isEnabled?: boolean; readonly xmeshOf?: string };

  async function upgrade({ hasDaemonSet = true, isEnabled = false, xmeshOf }: Cluster, ...flags: readonly string[]) {
    server = await startHttpServer();
    server.discovery = "by group";
    const args = ["--controller-name=example.com/ours", ...(hasDaemonSet ? ["--mesh-namespace=default-mesh"] : [])];
    const list = (kind: string, spec: object) => ({
      apiVersion: "v1",
      kind: `${kind}List`,
      items: [{ kind, metadata: { name: "main" }, spec }],
    });
    const bodies: Readonly<Record<string, object>> = {
      version: { major: "1", minor: "37", gitVersion: "v1.37.0" },
      gatewright: {
        apiVersion: "apps/v1",
        kind: "Deployment",
        spec: { template: { spec: { containers: [{ args }] } } },
      },
      meshconfigs: list("MeshConfig", { mesh: { enabled: isEnabled } }),
      xmeshes: list("XMesh", { controllerName: xmeshOf }),
    };
    server.intercept((request) => {
      const body = bodies[path.basename(request.path)];
      return body && { status: 200, body };
    });
    server.serve({ group: "", versions: ["v1"], kind: "Secret", plural: "secrets", namespaced: true });
    server.serve({ group: "apps", versions: ["v1"], kind: "Deployment", plural: "deployments", namespaced: true });
    server.serve({
      group: "config.aether.io",
      versions: ["v1"],
      kind: "MeshConfig",
      plural: "meshconfigs",
      namespaced: true,
    });
    if (xmeshOf !== undefined)
      server.serve({
        group: "gateway.networking.x-k8s.io",
        versions: ["v1alpha1"],
        kind: "XMesh",
        plural: "xmeshes",
        namespaced: false,
      });
    const line = [
      helm,
      "template",
      "r",
      folder,
      "--is-upgrade",
      "--dry-run=server",
      `--kube-apiserver=${server.url}`,
      ...flags,
    ];
    const { code, stderr } = await runCommand(line, { env: { HOME: mkdtempSync(path.join(folder, "home-")) } }).finally(
      server.close,
    );
    return code === 0 ? "passes" : stderr;
  }

  it("stops while a MeshConfig or our XMesh enables the mesh", async () => {
    assert.match(
      await upgrade({ isEnabled: true }),
      /would remove the DaemonSet of the mesh, which MeshConfig main enables[^]*--set mesh=true/,
    );
    assert.match(await upgrade({ xmeshOf: "example.com/ours" }), /which XMesh main enables/);
  });

  it("passes if it removes no mesh that is in use", async () => {
    assert.equal(await upgrade({ xmeshOf: "example.com/other" }), "passes");
    assert.equal(await upgrade({ isEnabled: true, hasDaemonSet: false }), "passes");
    assert.equal(await upgrade({ isEnabled: true }, "--set=mesh=true"), "passes");
  });
});
