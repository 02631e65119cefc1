import assert from "node:assert/strict";
import { fromJson, type JsonObject } from "@bufbuild/protobuf";
import { HeaderMutationPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { prepareHeaderMutation } from "./prepare.ts";

const removesUnnamed = (mutations: JsonObject) =>
  prepareHeaderMutation(fromJson(HeaderMutationPerRouteSchema, { mutations })).removesUnnamed;

describe("prepareHeaderMutation()", () => {
  const [byName, byPattern] = [{ remove: "x-user" }, { removeOnMatch: { keyMatcher: { prefix: "x-" } } }];

  it("notices a removal of request headers by pattern among other changes", () =>
    assert.equal(removesUnnamed({ requestMutations: [byName, byPattern] }), true));

  it("takes neither a removal by name nor a change of the response for one", () => {
    assert.equal(removesUnnamed({ requestMutations: [byName] }), undefined);
    assert.equal(removesUnnamed({ responseMutations: [byPattern] }), undefined);
  });
});
