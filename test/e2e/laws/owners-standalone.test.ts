// `hostOwners` through the edits of a folder.
import assert from "node:assert/strict";
import type { HostOwner } from "@gatewright/crd-types/config/v1";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { sharedGateway, teamFilter, teamRoute } from "../../support/team-objects.ts";
import { filterRef, type Manifest } from "../../support/manifest.ts";
import { joinDocuments } from "../support/manifests.ts";
import { hasCondition, startStandalone } from "../support/standalone.ts";

const host = "shop.example.com";
const textOf = (objects: readonly Manifest[]) => joinDocuments(...objects.map((each) => JSON.stringify(each)));

const siteOf = (team: string, match: object) => [
  teamFilter(`${team}/app`, { directResponse: { status: 200, body: team } }),
  teamRoute(`${team}/site`, {
    hostnames: [host],
    rules: [{ matches: [match], backendRefs: [], filters: [filterRef("app")] }],
  }),
];

it("standalone mode returns a host to its owner, and keeps it there through a contradictory edit", async function () {
  this.timeout(120_000);
  const port = await freePort();
  const platform = (list?: readonly HostOwner[]) => textOf(sharedGateway([{ protocol: "HTTP", port }], list));
  const teams = textOf([...siteOf("shop", {}), ...siteOf("blog", { method: "GET" })]);
  await using closing = new AsyncDisposableStack();
  const { write, statusWhen } = closing.adopt(
    await startStandalone({ files: { "platform.yaml": platform(), "teams.yaml": teams } }),
    ({ close }) => close(),
  );
  await eventually({ port, host }, "/", ({ body }) => body === "blog");

  const shop = { hostname: host, namespaces: ["shop"] };
  await write("platform.yaml", platform([shop]));
  await eventually({ port, host }, "/", ({ body }) => body === "shop");
  await statusWhen("HTTPRoute", "blog", "site", ({ status }) =>
    hasCondition(status.parents?.[0]?.conditions, "Accepted", "False", "NotAllowedByListeners"),
  );

  await write("platform.yaml", platform([{ ...shop, namespaces: ["blog"] }, shop]));
  await statusWhen("MeshConfig", "gatewright-system", "settings", ({ status }) =>
    (status.conditions?.[0]?.message ?? "").startsWith("spec.hostOwners[1]: "),
  );
  for (const spelling of [host, host.toUpperCase(), `${host}:${port}`, `${host}.`])
    assert.equal((await send({ port, host: spelling }, "/")).body, "shop", spelling);
});
