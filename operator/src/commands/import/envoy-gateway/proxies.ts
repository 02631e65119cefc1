// Finds the EnvoyProxies of a Gateway. An EnvoyProxy may keep the load balancer private, so none is skipped without a
// note.
import { dataOf, namespacedName, type SourceObject } from "../input/objects.ts";
import { describeObject, type EnvoyGatewayConversion } from "./conversion.ts";
import { type SpecField, specFieldOf } from "./field.ts";
import { isOfEnvoyGateway } from "./topology.ts";

export const shapesLoadBalancer = (source: SourceObject): boolean =>
  source.kind === "EnvoyProxy" && specFieldOf(source).at("provider.kubernetes.envoyService").isSet;

const keyIn = (ref: SpecField, namespace: string): string =>
  namespacedName({ namespace: ref.at("namespace").text ?? namespace, name: ref.at("name").text ?? "" });

/** The EnvoyProxies with settings of a load balancer that no Gateway or class of the input names. */
function unnamedProxies({ all }: EnvoyGatewayConversion): readonly SourceObject[] {
  const refs = [
    ...all("GatewayClass").map((each) => specFieldOf(each).at("parametersRef")),
    ...all("Gateway").map((each) => specFieldOf(each).at("infrastructure.parametersRef")),
  ];
  const named = new Set(refs.filter(isOfEnvoyGateway).map((ref) => keyIn(ref, ref.source.namespace)));
  return all("EnvoyProxy").filter((proxy) => shapesLoadBalancer(proxy) && !named.has(namespacedName(proxy)));
}

/** The EnvoyProxies of a Gateway. The last one takes precedence. */
export function findEnvoyProxies(conversion: EnvoyGatewayConversion, gateway: SourceObject): readonly SourceObject[] {
  const { lookup, verdicts, notes } = conversion;
  const className = specFieldOf(gateway).at("gatewayClassName");
  const known = lookup("GatewayClass", `default/${className.text}`);
  const find = (ref: SpecField | undefined, at: SpecField) => {
    if (ref === undefined || !isOfEnvoyGateway(ref)) return undefined;
    const key = keyIn(ref, gateway.namespace);
    const proxy = lookup("EnvoyProxy", key);
    if (proxy === undefined)
      verdicts.refuse(at, `EnvoyProxy ${key} is not in the input, and may keep the load balancer private`);
    return proxy;
  };
  const ref = specFieldOf(gateway).at("infrastructure.parametersRef");
  const own = find(ref, ref);
  if (own !== undefined && (specFieldOf(own).at("mergeType").text ?? "Replace") === "Replace") return [own];
  if (known === undefined) {
    const [unnamed] = unnamedProxies(conversion);
    const lack = `GatewayClass ${className.text} is not in the input`;
    if (unnamed === undefined) notes.add(className.subject, "differs", `${lack}, so no EnvoyProxy of it applies`);
    else
      verdicts.refuse(
        className,
        `${lack}; it may name ${describeObject(unnamed)}, which may keep the load balancer private`,
      );
  }
  return [find(known && specFieldOf(known).at("parametersRef"), className) ?? [], own ?? []].flat();
}

/** Envoy Gateway's own configuration file can have a default EnvoyProxy, and a server that edits Envoy's resources. */
export function noteConfigurationFiles({ all, notes }: EnvoyGatewayConversion): void {
  for (const source of all("ConfigMap"))
    for (const [, topic = ""] of (dataOf(source).get("envoy-gateway.yaml") ?? "").matchAll(
      /^(envoyProxy|extensionManager):/gm,
    ))
      notes.confirm({ source, topic }, "it is left out, although it may keep a load balancer private or add a guard");
}
