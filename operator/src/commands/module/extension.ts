// Builds the TrafficExtension (the object that runs a module) for `gatewright module test` and `module push`.
import { basename } from "node:path";
import { readObjects } from "../../cluster/source/index.ts";
import { type Fields, fieldsOf } from "../../core/lib/index.ts";
import type { ModuleBuild } from "./build.ts";
import { InputError } from "./input-error.ts";
import { findYamlFile } from "./yaml-file.ts";

export type ExtensionOptions = {
  /** The file with the TrafficExtension. Default: `extension.yaml` beside the module, if it exists. */
  readonly extension?: string;
  /** The namespace of a TrafficExtension that states none. */
  readonly rootNamespace: string;
};

export type ExtensionManifest = Fields & { readonly metadata: Fields; readonly spec: Fields };

/** Returns the TrafficExtension with this URL and hash filled in. Throws an `InputError` if it is invalid. */
export type ExtensionBuilder = (source: { readonly url: string; readonly sha256: string }) => ExtensionManifest;

const kind = "TrafficExtension";

/** Without a file by the author, the extension and its filter are named after the module's file. */
export async function readExtensionManifest(
  file: string,
  form: ModuleBuild["form"],
  { extension, rootNamespace }: ExtensionOptions,
): Promise<ExtensionBuilder> {
  const stem = basename(file)
    .replace(/^lib(?=.*\.so)/, "")
    .replace(/\..*$/, "");
  const yamlFile = await findYamlFile(extension, file, "extension.yaml");
  const authored = fieldsOf(yamlFile?.value);
  if (authored["kind"] !== kind) yamlFile?.reject([{ path: ["kind"], message: `kind must be ${kind}` }]);
  const name = stem.toLowerCase().replaceAll("_", "-");
  const metadata = { name, namespace: rootNamespace, ...fieldsOf(authored["metadata"]) };
  const spec = fieldsOf(authored["spec"]);
  const moduleSpec = { ...(form === "dynamicModule" && { filterName: stem }), ...fieldsOf(spec[form]) };
  return (source) => {
    const apiVersion = "extensions.istio.io/v1alpha1";
    const manifest = {
      apiVersion,
      kind,
      ...authored,
      metadata,
      spec: { ...spec, [form]: { ...moduleSpec, ...source } },
    };
    // Warnings count as errors here, because they are about spellings that a cluster rejects.
    const { problems } = readObjects(manifest);
    yamlFile?.reject(problems);
    if (problems[0]) throw new InputError(`${file}: ${problems[0].message}`);
    return manifest;
  };
}
