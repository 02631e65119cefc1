// What Envoy builds again for an edit beside a host with filters.
import assert from "node:assert/strict";
import { schemas } from "@gatewright/crd-types/schemas";
import { Sensitive } from "../../../operator/src/core/lib/index.ts";
import { createTranslation } from "../../../operator/src/gatewayapi/index.ts";
import { checkExtension, createXdsTables } from "../../../operator/src/xds/index.ts";
import { joinDocuments } from "../../e2e/support/manifests.ts";
import { createWorld } from "../../support/translation.ts";
import { filteredHosts, surroundings, typedForms, unmeasuredForms } from "../filtered-hosts.ts";
import { assertWithin } from "./budget.ts";
import { editBudgets } from "./budgets.ts";

const forms = typedForms("https://id.example.com");
const paths = ["/", "/a", "/b", "/c", "/d"];

/** The types of Envoy's filters in the encoded host, once for each instance. */
function filtersOfHost(spec: object): readonly string[] {
  const world = createWorld(
    (graph, inputs) => ({ xds: createXdsTables(graph, createTranslation(graph, { ...inputs, checkExtension }).ir) }),
    { sessionKey: new Sensitive("key") },
  );
  world.apply(joinDocuments(surroundings(80, 8080), filteredHosts(1, spec, paths)));
  world.place("team-a/gw");
  const [key = assert.fail("there is no host")] = world.xds.virtualHost.keys();
  const text = Buffer.from(world.xds.virtualHost.get(key)?.body ?? []).toString("latin1");
  return text.match(/(?<=envoy\.extensions\.filters\.http\.)(?!filter_chain|composite)\w+/g) ?? [];
}

describe("the filters that Envoy builds for a host", () => {
  for (const [name, form] of Object.entries(forms))
    it(`are as recorded for ${name}`, () =>
      assertWithin(`filters for ${name}`, filtersOfHost({ [name]: form }).length, editBudgets[name] ?? assert.fail()));

  it("are counted for each typed form", () => {
    const fields = Object.keys(schemas.HTTPFilter.properties?.["spec"]?.properties ?? {});
    const others = /^(?:target.*|except|scope|filter|typedConfig|valuesFrom|backendRef)$/;
    assert.deepEqual(
      [...Object.keys(forms), ...unmeasuredForms].toSorted(),
      fields.filter((field) => !others.test(field)).toSorted(),
    );
  });

  it("have a login with an exception once for the rules that it concerns, and once for the others", () => {
    const except = [{ path: { value: "/a/public" } }];
    const types = filtersOfHost({ oidc: forms["oidc"], except });
    for (const heavy of ["oauth2", "jwt_authn"]) assert.equal(types.filter((type) => type === heavy).length, 2, heavy);
  });
});
