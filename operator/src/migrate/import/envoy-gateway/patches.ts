// An EnvoyPatchPolicy edits Envoy's configuration. Only the patches for which a MeshConfig has a setting are converted.
import { mayPatchGuard } from "../../../cluster/source/index.ts";
import { type Fields, fieldsOf } from "../../../core/lib/index.ts";
import type { SourceObject } from "../input/objects.ts";
import { describeObject, type EnvoyGatewayConversion } from "./conversion.ts";
import { deepMerge, nestUnder, type SpecField, specFieldOf } from "./field.ts";

/**
 * Maps a field of Envoy's connection manager or route, and its value, to the equivalent fields of a MeshConfig. A field
 * that a patch removes counts as having Envoy's default.
 */
const patchSettings: readonly (readonly [RegExp, string, string | true])[] = [
  [/^path_?with_?escaped_?slashes_?action=(KEEP_UNCHANGED|remove)$/i, "paths.escapedSlashes", "KeepUnchanged"],
  [/^path_?with_?escaped_?slashes_?action=UNESCAPE_AND_REDIRECT$/i, "paths.escapedSlashes", "UnescapeAndRedirect"],
  [/^path_?with_?escaped_?slashes_?action=REJECT_REQUEST$/i, "paths.escapedSlashes", "Reject"],
  [/^case_?sensitive=false$/i, "paths.case", "Insensitive"],
  [/^merge_?slashes=(false|remove)$/i, "paths.repeatedSlashes", "KeepUnchanged"],
  [/^strip_?any_?host_?port=true$/i, "clients.stripHostPort", true],
  [/^proxy_?100_?continue=true$/i, "clients.expectContinue", "Backend"],
];

function equivalentSettingOf(patch: SpecField) {
  const operation = patch.at("operation");
  const [op = "", place] = [operation.at("op").text, operation.at("path").text || operation.at("jsonPath").text];
  if (!["add", "replace", "remove"].includes(op)) return undefined;
  const edit = `${place?.split(/[./]/).at(-1)}=${op === "remove" ? op : operation.at("value").text}`;
  const setting = patchSettings.find(([pattern]) => pattern.test(edit));
  // In a listener, `case_sensitive` belongs to a filter, which may be a guard.
  const type = setting?.[1] === "paths.case" ? ".RouteConfiguration" : ".Listener";
  return patch.at("type").text?.endsWith(type) ? setting : undefined;
}

export const patchPoliciesOf = ({ all }: EnvoyGatewayConversion, gateway: SourceObject): readonly SourceObject[] =>
  all("EnvoyPatchPolicy").filter((policy) => {
    const target = specFieldOf(policy).at("targetRef");
    return target.at("kind").text === "GatewayClass"
      ? target.at("name").text === specFieldOf(gateway).at("gatewayClassName").text
      : target.at("name").text === gateway.name && policy.namespace === gateway.namespace;
  });

/**
 * Converts the patches of a policy to settings. If a patch cannot be converted and may be a guard, the Gateway fails
 * closed.
 */
export function convertPatches(
  { verdicts, notes }: EnvoyGatewayConversion,
  policy: SourceObject,
  gateway: SourceObject,
): Fields {
  const patches = specFieldOf(policy).at("jsonPatches");
  const settings = patches.items.map(equivalentSettingOf).filter((each) => each !== undefined);
  for (const [, name, value] of settings)
    notes.add(patches.subject, "differs", `${name}: ${value}, for all listeners of ${describeObject(gateway)}`);
  const unconvertedPatches = patches.items
    .filter((patch) => equivalentSettingOf(patch) === undefined)
    .map(({ value }) => value);
  const why = "Gatewright does not patch Envoy's configuration: write an HTTPFilter or a setting in its place";
  if (mayPatchGuard(settings.length > 0 ? unconvertedPatches : patches.value))
    verdicts.refuse(patches, `it may be a guard of ${describeObject(gateway)}, and ${why}`);
  else if (unconvertedPatches.length > 0 || settings.length === 0)
    notes.confirm(patches.subject, `it is left out: ${why}`);
  return fieldsOf(settings.map(([, name, value]) => nestUnder(name.split("."), value)).reduce(deepMerge, {}));
}
