import assert from "node:assert/strict";
import path from "node:path";
import { parse } from "yaml";
import { buildApitypes, readModel } from "./apitypes.ts";
import { emitConstructs } from "./emit-constructs.ts";
import { emitApi, emitCrds, emitOverlayCrds } from "./emit.ts";
import type { ApiModel } from "./model.ts";
import { overlayName, overlayRequest, request } from "./modules.ts";
import { verifyApi } from "./verify.ts";

describe("the overlay of the Gateway API's types", function () {
  this.timeout(300_000);
  let upstream: ApiModel;
  let overlay: ApiModel;

  before(async () => {
    await buildApitypes(() => {});
    upstream = await readModel(request);
    overlay = await readModel(overlayRequest);
  });

  it("changes only the field, its rules and what is required beside it", () => {
    const released = emitCrds(upstream);
    const overlaid = emitOverlayCrds(overlay, overlayName);
    assert.equal(overlaid.size, 2);
    for (const [file, text] of overlaid) {
      const changes = differences(parse(released.get(`experimental/${path.basename(file)}`) ?? ""), parse(text));
      assert.deepEqual(
        [...new Set(changes.map(placeOf))].toSorted(),
        file.includes("gateways")
          ? ["metadata.annotations.gatewright.dev/overlay", ...frontendChanges].toSorted()
          : ["metadata.annotations.gatewright.dev/overlay", ...policyChanges].toSorted(),
        file,
      );
    }
  });

  it("is written beside the released types, and compiles", () => {
    const files = emitApi(upstream, overlay);
    assert.deepEqual(verifyApi(files, upstream.kinds), []);
    const plain = emitApi(upstream);
    for (const [file, text] of plain) if (file !== "schemas.ts") assert.equal(files.get(file), text, file);
    const added = [...files.keys()].filter((file) => !plain.has(file));
    assert.deepEqual(
      added.toSorted(),
      ["v1", "v1alpha3", "v1beta1"].map((version) => `${overlayName}/gateway/${version}.ts`),
    );
    const types = files.get(`${overlayName}/gateway/v1.ts`) ?? "";
    assert.equal(types.match(/readonly clusterTrustBundleRef\?: ClusterTrustBundleObjectRef;/g)?.length, 2);
    const constructs = emitConstructs(overlay, "../..");
    assert.match(constructs.get("backend-tls-policy.ts") ?? "", /crd-types\/cluster-trust-bundle-ref\/gateway\/v1"/);
  });
});

const policyChanges = ["properties.clusterTrustBundleRef", "x-kubernetes-validations"];
const frontendChanges = [...policyChanges, "required"];

/** Whether the path is in a part that is validated. */
const placeOf = (change: string): string =>
  change.replace(/^spec\.versions\..*\.validation\.(?=[prx])/, "").replace(/(?<=x-kubernetes-validations)\..*/, "");

/** The paths at which two values differ. */
function differences(left: unknown, right: unknown, at = ""): readonly string[] {
  if (Object.is(left, right)) return [];
  if (!isTree(left) || !isTree(right)) return [at];
  return [...new Set([...Object.keys(left), ...Object.keys(right)])].flatMap((key) => {
    const inner = /^\d+$/.test(key) ? at : at === "" ? key : `${at}.${key}`;
    return differences(Reflect.get(left, key), Reflect.get(right, key), inner);
  });
}

const isTree = (value: unknown): value is object => typeof value === "object" && value !== null;
