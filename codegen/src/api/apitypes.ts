// Builds and runs `apitypes`, our Go program that reads Go API types and prints them as a JSON model.
import path from "node:path";
import { buildGoCommand, runWithGo } from "../go/go.ts";
import { cacheFolder, root } from "../root.ts";
import { CodegenError } from "../step.ts";
import { type ApiModel, isModel } from "./model.ts";
import type { ApitypesRequest } from "./modules.ts";

const binary = path.join(cacheFolder, "bin/apitypes");

export const buildApitypes = (report: (line: string) => void): Promise<void> =>
  buildGoCommand(path.join(root, "codegen/go"), "apitypes", binary, report);

/** The folder in which the pinned Gateway API module ships its manifests, by channel. */
export const findShippedManifests = async (): Promise<string> => {
  const cwd = path.join(root, "crd-types/go");
  const found = await runWithGo("go", ["list", "-m", "-f", "{{.Dir}}", "sigs.k8s.io/gateway-api"], { cwd });
  if (found.exitCode !== 0) throw new CodegenError(found.stderr);
  return path.join(found.stdout.trim(), "config/crd");
};

/**
 * Reads Go packages in the versions that crd-types/go/go.mod pins. Throws a `CodegenError` with all problems by file
 * and line.
 */
export const readModel = async (request: ApitypesRequest): Promise<ApiModel> => {
  const result = await runWithGo(binary, [], { cwd: path.join(root, "crd-types/go"), input: JSON.stringify(request) });
  if (result.exitCode !== 0) throw new CodegenError(result.stderr.replaceAll(`${root}/`, ""));
  const model: unknown = JSON.parse(result.stdout);
  if (!isModel(model)) {
    throw new CodegenError("codegen/src/api/model.ts does not match the output of apitypes");
  }
  return model;
};
