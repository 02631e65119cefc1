import assert from "node:assert/strict";
import { objectsOf, withSnippets } from "./support/ingresses.ts";
import { createWorkspace, type Workspace } from "./support/workspace.ts";
import { parseAllDocuments } from "yaml";

describe("import of GeoIP2 variables", function () {
  this.timeout(300_000);
  let space: Workspace;
  beforeEach(() => {
    space = createWorkspace();
    space.decide();
  });
  afterEach(() => space.remove());

  const snippet = [
    "proxy_set_header X-Country $geoip2_city_country_code;",
    "proxy_set_header X-Network $geoip2_asn;",
    "proxy_set_header X-City $geoip2_city;",
  ].join(" ");

  async function imported(config: Record<string, string>) {
    const ingresses = [{ host: "shop.example", annotations: { "configuration-snippet": snippet } }];
    space.give(objectsOf({ ingresses, config: { ...withSnippets, ...config } }));
    const { notes } = await space.report();
    const specs = (file: string) => parseAllDocuments(space.read(`out/${file}`)).map((each) => each.toJS().spec);
    const ofShop = specs("shop/shop.yaml");
    return {
      notes: JSON.stringify(notes),
      filters: ofShop.flatMap((spec) => spec?.geoIP ?? []),
      removed: ofShop
        .flatMap((spec) => spec?.rules ?? [])
        .flatMap((rule) => rule.filters ?? [])
        .flatMap((filter) => filter.requestHeaderModifier?.remove ?? [])
        .filter((name) => name !== "proxy"),
      databases: specs("gateway.yaml").flatMap((spec) => Object.keys(spec?.geoIP ?? {})),
    };
  }

  it("converts headers with the country and the network, and names the Secret that the databases need", async () => {
    const { notes, ...objects } = await imported({ "use-geoip2": "true" });
    assert.deepEqual(objects, {
      filters: [{ countryHeader: "x-country", asnHeader: "x-network" }],
      removed: ["x-city"],
      databases: ["countryDatabase", "asnDatabase"],
    });
    assert.match(notes, /x-country comes from GeoLite2-Country, once Secret gatewright-system\/maxmind has/);
  });

  it("removes them if the controller has no such module", async () => {
    const { notes: _, ...objects } = await imported({});
    assert.deepEqual(objects, { filters: [], removed: ["x-country", "x-network", "x-city"], databases: [] });
  });
});
