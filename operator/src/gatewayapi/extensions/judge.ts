import type { TrafficExtension, TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import luaparse from "luaparse";
import { messageOf } from "../../core/lib/index.ts";
import { formatKind } from "../messages.ts";
import type { Problem } from "../problem.ts";
import { configText, sizeProblem } from "../../core/ir/index.ts";
import { outsideRoot } from "./permission.ts";
import { isSupportedTarget } from "../refs/index.ts";

const invalid = (field: string, message: string): Problem => ({ reason: "Invalid", field, message });

/** What is wrong with a TrafficExtension in any class. `roots` are all root namespaces. */
export function judgeExtension(
  { metadata: { namespace = "" }, spec }: TrafficExtension,
  roots: readonly string[],
): { readonly problems: readonly Problem[]; readonly warnings: readonly Problem[] } {
  const isMisplaced = spec.dynamicModule?.url !== undefined && !roots.includes(namespace);
  return {
    problems: [isMisplaced ? outsideRoot(roots[0] ?? "") : [], specProblem(spec) ?? []].flat(),
    warnings: specWarnings(spec),
  };
}

/** Repeats the CEL rules that translation depends on: the cluster may have another CRD than ours. */
export function specProblem({ lua, wasm, dynamicModule }: TrafficExtensionSpec): Problem | undefined {
  if ([lua, wasm, dynamicModule].filter(Boolean).length !== 1)
    return invalid("spec", "exactly one of wasm, lua or dynamicModule must be set");
  if (lua !== undefined) return luaProblem(lua.inlineCode);
  if (wasm !== undefined) return urlProblem(wasm.url, "spec.wasm.url");
  const { name, url, sha256, filterName, filterConfig } = dynamicModule ?? {};
  if (name === undefined && [url, sha256, filterName].includes(undefined))
    return invalid("spec.dynamicModule", "url, sha256 and filterName are required unless name is set");
  return (
    urlProblem(url, "spec.dynamicModule.url") ??
    sizeProblem(configText(filterConfig), "spec.dynamicModule.filterConfig")
  );
}

export const specWarnings = ({ targetRefs = [], wasm }: TrafficExtensionSpec): readonly Problem[] => [
  ...targetRefs.flatMap((ref, index) => {
    const message = `${formatKind({ group: "", ...ref })} is ignored; targets are Service, and Gateway and GatewayClass of group gateway.networking.k8s.io`;
    return isSupportedTarget(ref) ? [] : [invalid(`spec.targetRefs[${index}]`, message)];
  }),
  ...(wasm?.verificationKey
    ? [invalid("spec.wasm.verificationKey", "is ignored; set sha256 to verify the plugin")]
    : []),
];

/** The message does not quote the URL, which may contain credentials. */
function urlProblem(url: string | undefined, field: string): Problem | undefined {
  if (url === undefined) return undefined;
  const isValid = /^(https?|file):\/\//.test(url) ? URL.canParse(url) : /^(oci:\/\/)?(?!.*:\/\/)\S+$/.test(url);
  return isValid ? undefined : invalid(field, "is not a valid oci, https, http or file URL");
}

function luaProblem(source: string): Problem | undefined {
  const field = "spec.lua.inlineCode";
  try {
    // LuaJIT takes any non-ASCII character as a letter; the parser does not.
    luaparse.parse(source.replace(/^\uFEFF/, "").replaceAll(/\P{ASCII}/gu, "_"), {
      luaVersion: "LuaJIT",
      comments: false,
    });
    return sizeProblem(source, field);
  } catch (error) {
    const message =
      error instanceof SyntaxError ? messageOf(error).replace(/^\[(\d+):\d+\]/, "line $1:") : "the script";
    return invalid(field, `syntax error in ${message}`);
  }
}
