import { maxRegexProgramSize } from "../../operator/src/core/ir/index.ts";
import { validateConfig } from "../../operator/src/serve/envoy/index.ts";
import { envoyBinary } from "./envoy.ts";

/** As `envoy -c` reads it. */
export type StaticConfig = {
  readonly static_resources?: {
    readonly listeners?: readonly Named[];
    readonly clusters?: readonly Named[];
    readonly secrets?: readonly Named[];
  };
};

type Named = { readonly name: string; readonly [field: string]: unknown };

/** The limit of regular expressions that our bootstrap sets. */
export const ourRuntime = {
  layered_runtime: {
    layers: [{ name: "test", static_layer: { "re2.max_program_size.error_level": maxRegexProgramSize } }],
  },
};

/**
 * Validates all configurations in one run of `envoy --mode validate`, and returns Envoy's errors. On failure, bisects to find up to `limit`
 * invalid ones.
 */
export async function refusedByEnvoy(
  configs: ReadonlyMap<string, StaticConfig>,
  limit = Infinity,
): Promise<ReadonlyMap<string, string>> {
  const refused = new Map<string, string>();
  await search([...configs], refused, limit);
  return refused;
}

type Case = readonly [string, StaticConfig];

async function search(batch: readonly Case[], refused: Map<string, string>, limit: number): Promise<void> {
  if (refused.size >= limit) return;
  const verdict = await validateConfig(await envoyBinary(), merge(batch.map(([, config]) => config)));
  if (verdict === undefined) return;
  const [first] = batch;
  if (batch.length === 1 && first !== undefined) {
    refused.set(first[0], verdict);
    return;
  }
  const middle = Math.ceil(batch.length / 2);
  await search(batch.slice(0, middle), refused, limit);
  await search(batch.slice(middle), refused, limit);
}

/** One file for all: listeners, clusters and secrets get names of their own, listeners also addresses; nothing is bound in this mode. */
function merge(configs: readonly StaticConfig[]): StaticConfig {
  const all = configs.map(({ static_resources: resources = {} }, index) => own(resources, index));
  const listeners = all.flatMap((resources) => resources.listeners ?? []);
  return {
    ...ourRuntime,
    ...configs[0],
    static_resources: {
      clusters: all.flatMap(({ clusters = [] }) => clusters),
      secrets: all.flatMap(({ secrets = [] }) => secrets),
      listeners: listeners.map((listener, number) => ({
        ...listener,
        name: `${number}-${listener.name}`,
        ...(!("internal_listener" in listener) && {
          address: {
            socket_address: {
              ...("udp_listener_config" in listener && { protocol: "UDP" }),
              address: `127.1.${number >> 8}.${number & 255}`,
              port_value: 10_000,
            },
          },
        }),
      })),
    },
  };
}

type Resources = NonNullable<StaticConfig["static_resources"]>;

/** Every string that equals one of the names is a reference. */
function own(resources: Resources, index: number): Resources {
  const names = new Set([...(resources.clusters ?? []), ...(resources.secrets ?? [])].map(({ name }) => name));
  const renamed = <T>(value: T): T =>
    JSON.parse(JSON.stringify(value), (_, part: unknown) =>
      typeof part === "string" && names.has(part) ? `${index}/${part}` : part,
    );
  return renamed(resources);
}
