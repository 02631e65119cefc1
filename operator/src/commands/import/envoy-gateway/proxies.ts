// Finds the EnvoyProxies of a Gateway. An EnvoyProxy may keep the load balancer private, so none is skipped without a
// note.
import { dataOf, keyOf, type SourceObject } from "../input/objects.ts";
import { type Conversion, describe } from "./conversion.ts";
import { type Field, specOf } from "./field.ts";
import { isOfEnvoyGateway } from "./topology.ts";

export const shapesLoadBalancer = (source: SourceObject): boolean =>
  source.kind === "EnvoyProxy" && specOf(source).at("provider.kubernetes.envoyService").isSet;

const keyIn = (ref: Field, namespace: string): string =>
  keyOf({ namespace: ref.at("namespace").text ?? namespace, name: ref.at("name").text ?? "" });

/** The EnvoyProxies with settings of a load balancer that no Gateway or class of the input names. */
function unnamedProxies({ all }: Conversion): readonly SourceObject[] {
  const refs = [
    ...all("GatewayClass").map((each) => specOf(each).at("parametersRef")),
    ...all("Gateway").map((each) => specOf(each).at("infrastructure.parametersRef")),
  ];
  const named = new Set(refs.filter(isOfEnvoyGateway).map((ref) => keyIn(ref, ref.source.namespace)));
  return all("EnvoyProxy").filter((proxy) => shapesLoadBalancer(proxy) && !named.has(keyOf(proxy)));
}

/** The EnvoyProxies of a Gateway. The last one takes precedence. */
export function proxiesOf(conversion: Conversion, gateway: SourceObject): readonly SourceObject[] {
  const { lookup, verdicts, notes } = conversion;
  const className = specOf(gateway).at("gatewayClassName");
  const known = lookup("GatewayClass", `default/${className.text}`);
  const find = (ref: Field | undefined, at: Field) => {
    if (ref === undefined || !isOfEnvoyGateway(ref)) return undefined;
    const key = keyIn(ref, gateway.namespace);
    const proxy = lookup("EnvoyProxy", key);
    if (proxy === undefined)
      verdicts.refuse(at, `EnvoyProxy ${key} is not in the input, and may keep the load balancer private`);
    return proxy;
  };
  const ref = specOf(gateway).at("infrastructure.parametersRef");
  const own = find(ref, ref);
  if (own !== undefined && (specOf(own).at("mergeType").text ?? "Replace") === "Replace") return [own];
  if (known === undefined) {
    const [unnamed] = unnamedProxies(conversion);
    const lack = `GatewayClass ${className.text} is not in the input`;
    if (unnamed === undefined) notes.add(className.subject, "differs", `${lack}, so no EnvoyProxy of it applies`);
    else
      verdicts.refuse(className, `${lack}; it may name ${describe(unnamed)}, which may keep the load balancer private`);
  }
  return [find(known && specOf(known).at("parametersRef"), className) ?? [], own ?? []].flat();
}

/** Envoy Gateway's own configuration file can have a default EnvoyProxy, and a server that edits Envoy's resources. */
export function noteConfigurationFiles({ all, notes }: Conversion): void {
  for (const source of all("ConfigMap"))
    for (const [, topic = ""] of (dataOf(source).get("envoy-gateway.yaml") ?? "").matchAll(
      /^(envoyProxy|extensionManager):/gm,
    ))
      notes.confirm({ source, topic }, "it is left out, although it may keep a load balancer private or add a guard");
}
