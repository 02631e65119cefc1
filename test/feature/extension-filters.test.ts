import assert from "node:assert/strict";
import { create } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import type { ExtensionConfig, ExtensionSpec } from "../../operator/src/core/ir/index.ts";
import { checkExtension, unavailableFilters } from "../../operator/src/xds/extension/index.ts";
import { formatCommands } from "../../operator/src/core/envoy-facts/substitution-commands.ts";
import { goodCases, refusedCases } from "../../operator/src/xds/extension/testing/cases.ts";
import { messageToJson } from "../../operator/src/core/proto/index.ts";
import { refusedByEnvoy, type StaticConfig } from "../support/envoy-validate.ts";
import { listenerWith, listenerWithFilter } from "../support/filter-listener.ts";
import { runEnvoy } from "../support/running-envoy.ts";
import { knownFilters } from "../../operator/src/filters/index.ts";

const everything = [...knownFilters.keys()];

/** By their names of today. */
async function httpFiltersOfEnvoy(): Promise<readonly string[]> {
  const envoy = await runEnvoy({});
  const dump = await envoy.admin("/config_dump");
  await envoy.stop();
  const names = [...dump.matchAll(/"name": "([^"]+)",\s+"category": "envoy\.filters\.http"/g)].map(
    ([, name = ""]) => name,
  );
  return names.filter((name) => /^envoy\.(extensions\.)?filters\.http\./.test(name));
}

/** Whether Envoy takes its configuration under the filter's own name, too. */
const hasRouteType = (filter: string) => /\.(buffer|csrf|fault|header_mutation|header_to_metadata|rbac)$/.test(filter);

/** A configuration that no check of ours has seen, where Envoy reads it. */
function unchecked({ filter, typedConfig }: ExtensionSpec): StaticConfig {
  if (hasRouteType(filter)) return listenerWith([], { [filter]: typedConfig });
  const type = "type.googleapis.com/envoy.extensions.filters.http.composite.v3";
  const chain = { typed_config: [{ name: filter, typed_config: typedConfig }] };
  const action = { name: "filters", typed_config: { "@type": `${type}.ExecuteFilterAction`, filter_chain: chain } };
  return listenerWith(["place"], {
    place: { "@type": `${type}.CompositePerRoute`, matcher: { on_no_match: { action } } },
  });
}

const json = (config: ExtensionConfig) => messageToJson(AnySchema, create(AnySchema, config));

/** As our checks let it through. */
function checked(spec: ExtensionSpec): unknown {
  const result = checkExtension(spec, everything);
  assert.ok(result.kind === "valid", JSON.stringify(result));
  return json(result.config);
}

describe("Envoy, told what an HTTPFilter asks for", function () {
  this.timeout(120_000);

  it("has the filters that we allow, or say why we do not, and no others", async () => {
    const ours = [...everything, ...unavailableFilters.keys()];
    assert.deepEqual(ours.toSorted(), (await httpFiltersOfEnvoy()).toSorted());
  });

  it("takes what our checks let through, for rules and for listeners", async () => {
    const configs = new Map<string, StaticConfig>();
    for (const spec of goodCases) {
      const result = checkExtension(spec, everything);
      assert.ok(result.kind === "valid");
      configs.set(spec.title, listenerWithFilter(spec.filter, result.config));
    }
    const tried = new Set(goodCases.map(({ filter }) => filter));
    assert.deepEqual([...tried].toSorted(), everything.toSorted(), "every known filter has a case");
    assert.deepEqual(await refusedByEnvoy(configs), new Map());
  });

  it("takes every command that a header may use", async () => {
    const texts = [...formatCommands].map(([name, { parameter }]) =>
      parameter === "none" || !parameter.required
        ? `%${name}%`
        : `%${name}(a${name === "COMMON_DURATION" ? ":b" : ""})%`,
    );
    const requestMutations = texts.map((text) => ({ append: { header: { key: "x-a", value: text } } }));
    const type = "type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute";
    const spec = {
      filter: "envoy.filters.http.header_mutation",
      typedConfig: { "@type": type, mutations: { requestMutations } },
    };
    const configs = new Map([["commands", listenerWith([], { [spec.filter]: checked(spec) })]]);
    assert.deepEqual(await refusedByEnvoy(configs), new Map());
  });

  it("refuses what our checks say that its code refuses", async () => {
    const configs = refusedCases.map((spec) => [spec.title, unchecked(spec)] as const);
    const refused = await refusedByEnvoy(new Map(configs));
    assert.deepEqual([...refused.keys()].toSorted(), configs.map(([title]) => title).toSorted());
  });
});
