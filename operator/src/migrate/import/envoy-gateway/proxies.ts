// Finds the EnvoyProxies of a Gateway. An EnvoyProxy may keep the load balancer private, so none is skipped without a
// note.
import { dataOf, namespacedName, type SourceObject } from "../input/objects.ts";
import { describeObject, type EnvoyGatewayConversion } from "./conversion.ts";
import { type SpecField, specFieldOf } from "./field.ts";
import { isOfEnvoyGateway } from "./topology.ts";

export const configuresLoadBalancer = (source: SourceObject): boolean =>
  source.kind === "EnvoyProxy" && specFieldOf(source).at("provider.kubernetes.envoyService").isSet;

const referencedKey = (ref: SpecField, namespace: string): string =>
  namespacedName({ namespace: ref.at("namespace").text ?? namespace, name: ref.at("name").text ?? "" });

/** The EnvoyProxies with settings of a load balancer that no Gateway or class of the input names. */
function unreferencedProxies({ all }: EnvoyGatewayConversion): readonly SourceObject[] {
  const refs = [
    ...all("GatewayClass").map((each) => specFieldOf(each).at("parametersRef")),
    ...all("Gateway").map((each) => specFieldOf(each).at("infrastructure.parametersRef")),
  ];
  const named = new Set(refs.filter(isOfEnvoyGateway).map((ref) => referencedKey(ref, ref.source.namespace)));
  return all("EnvoyProxy").filter((proxy) => configuresLoadBalancer(proxy) && !named.has(namespacedName(proxy)));
}

/** The EnvoyProxies of a Gateway. The last one takes precedence. */
export function findEnvoyProxies(conversion: EnvoyGatewayConversion, gateway: SourceObject): readonly SourceObject[] {
  const { lookup, verdicts, notes } = conversion;
  const className = specFieldOf(gateway).at("gatewayClassName");
  const gatewayClass = lookup("GatewayClass", `default/${className.text}`);
  const find = (ref: SpecField | undefined, at: SpecField) => {
    if (ref === undefined || !isOfEnvoyGateway(ref)) return undefined;
    const key = referencedKey(ref, gateway.namespace);
    const proxy = lookup("EnvoyProxy", key);
    if (proxy === undefined)
      verdicts.refuse(at, `EnvoyProxy ${key} is not in the input, and may keep the load balancer private`);
    return proxy;
  };
  const ref = specFieldOf(gateway).at("infrastructure.parametersRef");
  const gatewayProxy = find(ref, ref);
  if (gatewayProxy !== undefined && (specFieldOf(gatewayProxy).at("mergeType").text ?? "Replace") === "Replace")
    return [gatewayProxy];
  if (gatewayClass === undefined) {
    const [unnamed] = unreferencedProxies(conversion);
    const missingClassMessage = `GatewayClass ${className.text} is not in the input`;
    if (unnamed === undefined)
      notes.add(className.subject, "differs", `${missingClassMessage}, so no EnvoyProxy of it applies`);
    else
      verdicts.refuse(
        className,
        `${missingClassMessage}; it may name ${describeObject(unnamed)}, which may keep the load balancer private`,
      );
  }
  return [
    find(gatewayClass && specFieldOf(gatewayClass).at("parametersRef"), className) ?? [],
    gatewayProxy ?? [],
  ].flat();
}

/** Envoy Gateway's own configuration file can have a default EnvoyProxy, and a server that edits Envoy's resources. */
export function noteConfigurationFiles({ all, notes }: EnvoyGatewayConversion): void {
  for (const source of all("ConfigMap"))
    for (const [, topic = ""] of (dataOf(source).get("envoy-gateway.yaml") ?? "").matchAll(
      /^(envoyProxy|extensionManager):/gm,
    ))
      notes.confirm({ source, topic }, "it is left out, although it may keep a load balancer private or add a guard");
}
