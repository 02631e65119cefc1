// Keeps a filter's special cases inside its folder: operator/src/filters/kit/filter.ts.
import assert from "node:assert/strict";
import { filesOf, read } from "../docs/repository.ts";

const base = "operator/src/";

/** `import` writes HTTPFilters as any user does. */
const leftOut = /\.test\.ts$|\/testing\/|\/migrate\/import\//;

/** By folder: how code can name the filter, and the files outside of that folder and `list.ts` that do, each with the reason. */
const filters: Readonly<Record<string, readonly [RegExp, Readonly<Record<string, string>>]>> = {
  "direct-response": [
    // Envoy's action of a route has the same name.
    /(?<!case(?::| ===| !==) ")\b[dD]irectResponse\b(?!: \{ status)|direct-response\//,
    { "inspect/explain/reasons/routes.ts": "names it to users as the cause of an answer" },
  ],
  cache: [
    /"cache"|form cache|spec\??\.cache\b|Cache(Limits|Policy|Settings)|\/cache\/(index|caching|context|limits)/,
    {
      "serve/envoy/envoy-binary.ts": "the folder of downloads",
      "xds/extension/unavailable-filters.ts": "advises it in place of Envoy's filter",
      "xds/provider-calls.ts": "Envoy's own cache, for the calls of logins",
    },
  ],
  transform: [/["`]transform\b|http\.transform|TransformConfig|\/transform\//, {}],
  "geo-ip": [
    /\bgeoIP\b|\/geo-ip\//,
    {
      "operator/proxies.ts": "the field of the MeshConfig, in a warning",
      "gatewayapi/databases.ts": "reads that field",
      "gatewayapi/routes/guards/stated-headers.ts": "reads the headers of a filter that cannot be translated",
      "gatewayapi/status/databases.ts": "tells what a missing database means",
      "xds/extension/unavailable-filters.ts": "advises it in place of Envoy's filter",
    },
  ],
};

describe("a filter is one folder", () => {
  let sources: readonly (readonly [file: string, code: string])[];
  before(() => {
    sources = filesOf(`${base}*.ts`)
      .filter((file) => !leftOut.test(file))
      .map((file) => [file.slice(base.length), read(file).replaceAll(/^ *(\/\/|\/?\*).*/gm, "")]);
  });

  for (const [folder, [name, others]] of Object.entries(filters))
    it(`so no other code knows ${folder}`, () => {
      const naming = sources.filter(([file, code]) => !file.startsWith(`filters/${folder}/`) && name.test(code));
      assert.deepEqual(naming.map(([file]) => file).toSorted(), ["filters/list.ts", ...Object.keys(others)].toSorted());
    });
});

// operator/src/gatewayapi/backends/kinds/definition.ts
describe("a kind of backend is one folder", () => {
  it("so only the lists of kinds and the constructs name InferencePool", () => {
    const naming = [base, "charts/src/", "constructs/src/"]
      .flatMap((folder) => filesOf(`${folder}*.ts`))
      .filter(
        (file) => !leftOut.test(file) && !file.includes("/inference-pool/") && read(file).includes("InferencePool"),
      );
    assert.deepEqual(naming.toSorted(), [
      "charts/src/health-checks.ts",
      "charts/src/operator-roles.ts",
      "constructs/src/backend.ts",
      "constructs/src/references.ts",
      `${base}core/store/kinds.ts`,
      `${base}gatewayapi/backends/kinds/list.ts`,
    ]);
  });
});
