import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { CodegenError, type CodegenStep } from "../step.ts";
import { buildApitypes, findShippedManifests, readModel } from "./apitypes.ts";
import { overlayName, overlayRequest, request } from "./modules.ts";

const apiFolder = "crd-types/src/generated/api";
const crdsFolder = "crd-types/src/generated/crds";
const constructsFolder = "constructs/src/generated";

/** No Go type describes this ValidatingAdmissionPolicy, so its file is copied from the Gateway API's Go module. */
const policyFile = "gateway.networking.k8s.io_vap_externalauthheaders.yaml";

/**
 * Generates TypeScript types, constants, tables of kinds and features, schemas, CRDs and constructs from Go API types.
 */
export const apiStep: CodegenStep = {
  name: "API types",
  inputs: [
    "codegen/go/cmd/apitypes",
    "codegen/go/go.mod",
    "codegen/go/go.sum",
    "codegen/go/internal",
    "codegen/package.json",
    "codegen/src/api",
    "codegen/src/go",
    "crd-types/go",
  ],
  outputs: [apiFolder, crdsFolder, constructsFolder],
  run: async (report, stage) => {
    // Loaded lazily, so that a run with nothing to do is fast.
    const [{ emitApi, emitConstructsOf, emitCrds, emitOverlayCrds }, { verifyApi }] = await Promise.all([
      import("./emit.ts"),
      import("./verify.ts"),
    ]);
    await buildApitypes(report);
    report("reading Go packages");
    const model = await readModel(request);
    const overlay = await readModel(overlayRequest);
    const files = emitApi(model, overlay);
    const problems = verifyApi(files, model.kinds);
    if (problems.length > 0) throw new CodegenError(`the generated code is invalid:\n${problems.join("\n")}`);
    await write(stage(apiFolder), files);
    await write(stage(crdsFolder), emitCrds(model));
    await write(stage(crdsFolder), emitOverlayCrds(overlay, overlayName));
    const policy = await readFile(path.join(await findShippedManifests(), "experimental", policyFile), "utf8");
    await write(stage(crdsFolder), new Map([[`experimental-policies/${policyFile}`, policy]]));
    await write(stage(constructsFolder), emitConstructsOf(model, overlay, overlayName));
    report(`${model.kinds.length} kinds, ${model.crds.length} CRDs, ${model.features.length} features`);
  },
};

const write = async (folder: string, files: ReadonlyMap<string, string>): Promise<void> => {
  for (const [file, text] of files) {
    const target = path.join(folder, file);
    await mkdir(path.dirname(target), { recursive: true });
    await writeFile(target, text);
  }
};
