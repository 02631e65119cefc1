// Lets a real Envoy validate each Gateway's configuration for `check`, and bisects to find the objects it rejects.
import { type ConfigurationKey, configurationTraits, gatewayOf, parseResourceUseKey } from "../../core/ir/index.ts";
import type { Change } from "../../core/store/index.ts";
import { reportedBackendKinds } from "../../gatewayapi/index.ts";
import { staticConfig } from "../../xds/index.ts";
import type { TranslationFinding } from "./reporter.ts";
import type { Translated } from "./translate.ts";

/** Returns why Envoy rejects a whole configuration, or undefined if it accepts it. */
export type Validate = (config: object) => Promise<string | undefined>;

export type EnvoyValidationInput = {
  readonly changes: readonly Change[];
  readonly translated: Translated;
  readonly translate: (changes: readonly Change[]) => Translated;
};

/**
 * The order in which objects are added to a configuration to find the one that makes Envoy reject it. A kind takes
 * effect only through earlier ones, so a bad filter is added after its route, and the route is not blamed.
 */
const bisectionKindOrder = [
  "ListenerSet",
  "HTTPRoute",
  "GRPCRoute",
  "TLSRoute",
  "TCPRoute",
  "UDPRoute",
  ...reportedBackendKinds,
  "XBackendTrafficPolicy",
  "XTelemetryPolicy",
  "BackendTLSPolicy",
  "ServicePolicy",
  "HTTPFilter",
  "TrafficExtension",
];

/** The most rejections that are reported for one configuration, because each needs a search for its cause. */
const maxRejections = 10;

export async function findEnvoyRejections(
  input: EnvoyValidationInput,
  validate: Validate,
): Promise<readonly TranslationFinding[]> {
  const { xds } = input.translated;
  const findings: TranslationFinding[] = [];
  for (const proxy of new Set([...xds.listener.keys()].map((key) => parseResourceUseKey(key).proxy))) {
    if (
      configurationTraits(proxy).parentKind === "Gateway" &&
      input.translated.gateways.get(gatewayOf(proxy)) === undefined
    )
      continue;
    if ((await validate(staticConfig(xds, proxy))) !== undefined)
      findings.push(...(await findRejectedObjects(proxy, input, validate)));
  }
  return findings;
}

async function findRejectedObjects(
  proxy: ConfigurationKey,
  { changes, translate, translated }: EnvoyValidationInput,
  validate: Validate,
): Promise<readonly TranslationFinding[]> {
  const baseObjects = changes.filter(({ kind }) => !bisectionKindOrder.includes(kind));
  const candidates = bisectionKindOrder.flatMap((candidateKind) =>
    changes.filter(({ kind }) => kind === candidateKind),
  );
  const validatePrefix = (count: number) =>
    validate(staticConfig(translate([...baseObjects, ...candidates.slice(0, count)]).xds, proxy));
  const findings: TranslationFinding[] = [];
  while (findings.length < maxRejections) {
    const rejection = await bisectRejection(candidates.length, validatePrefix);
    if (rejection === undefined) break;
    const [culprit] = rejection.count === 0 ? [] : candidates.splice(rejection.count - 1, 1);
    const { kind, key } = culprit ?? configurationOwnerOf(proxy, translated);
    findings.push({ kind, key, field: "spec", rule: "envoy", message: `Envoy rejects it: ${rejection.reason}` });
    if (culprit === undefined) break;
  }
  return findings;
}

const configurationOwnerOf = (proxy: ConfigurationKey, { mesh }: Translated) =>
  configurationTraits(proxy).parentKind === "Service"
    ? { kind: "GatewayClass", key: mesh.get(proxy)?.className ?? "" }
    : { kind: "Gateway", key: gatewayOf(proxy) };

/** Bisects for the smallest number of candidates with which Envoy rejects the configuration. */
async function bisectRejection(total: number, validatePrefix: (count: number) => ReturnType<Validate>) {
  let reason = await validatePrefix(total);
  if (reason === undefined) return undefined;
  let [accepted, rejected] = [-1, total];
  while (rejected - accepted > 1) {
    const middle = Math.floor((accepted + rejected) / 2);
    const rejection = await validatePrefix(middle);
    if (rejection === undefined) accepted = middle;
    else [rejected, reason] = [middle, rejection];
  }
  return { count: rejected, reason };
}
