import assert from "node:assert/strict";
import { type DescMessage, hasOption, create } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import { knownFilters } from "../../filters/index.ts";
import { messageToJson, protoRegistry } from "../../core/proto/index.ts";
import { checkExtension } from "./check-extension.ts";
import { withoutCredentials } from "./credentials.ts";
import { authenticationCases } from "./testing/authentication-cases.ts";

const everything = [...knownFilters.keys()];

describe("withoutCredentials()", () => {
  it("covers every filter with a field that Envoy marks as sensitive", () => {
    const sensitive = protoRegistry().getExtension("udpa.annotations.sensitive");
    assert.ok(sensitive !== undefined);
    const hasSecret = ({ fields }: DescMessage) => fields.some((field) => hasOption(field, sensitive));
    const names = [...knownFilters.values()].filter(({ perRoute }) => hasSecret(perRoute)).map(({ name }) => name);
    assert.deepEqual(names, ["envoy.filters.http.api_key_auth", "envoy.filters.http.basic_auth"]);
  });

  for (const { title, filter, typedConfig } of authenticationCases.good)
    it(`leaves of ${title} what Envoy would take, without its secrets`, () => {
      const verdict = checkExtension({ filter, typedConfig }, everything);
      assert.ok(verdict.kind === "valid");
      const shown = withoutCredentials({ deep: [messageToJson(AnySchema, create(AnySchema, verdict.config))] });
      assert.doesNotMatch(JSON.stringify(shown), /5en6G6Mez|"k\d"/);
      const config = Object(shown).deep[0];
      assert.equal(checkExtension({ filter, typedConfig: config }, everything).kind, "valid");
    });
});
