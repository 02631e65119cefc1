// Traces Envoy's NACKs of SDS secrets to Kubernetes objects, and quarantines those (leaves them out until they change).
// It searches with dry runs, test resources that Envoy checks but never serves.
import { quarantineKey } from "../../gatewayapi/index.ts";
import { type ConfigurationKey, filtersOfHost, type Ir, type Listener } from "../../core/ir/index.ts";
import { backoffDelay, type Clock, type Table } from "../../core/lib/index.ts";
import type { XdsAck } from "../../core/envoy-facts/index.ts";
import { filterSecretsOf } from "../../filters/index.ts";
import { credentialsOfCollectors } from "../../xds/index.ts";
import { findRejectedChains } from "./chain-search.ts";
import type { DryRuns, DryRunSearch } from "./dry-runs.ts";
import type { Publisher } from "./publisher.ts";
import { quarantineBadSecrets, type SearchContext, tlsContextsUsingSecrets } from "./secret-search.ts";

type SecretAckOptions = {
  readonly dryRuns: DryRuns;
  readonly contextOf: (proxy: ConfigurationKey) => SearchContext;
  readonly retry: Publisher["retry"];
  /** Called for a listener that Envoy has accepted, but whose chains fail once they have their secrets. */
  readonly onUnexplained: (listener: Listener, error: string) => void;
  readonly clock: Clock;
};

export type SecretAckHandler = {
  /** Processes Envoy's ACK or NACK for secrets. Returns true if the loop must run again. */
  readonly handle: (ack: XdsAck) => boolean;
  readonly close: () => void;
};

const retryDelays = { firstMs: 10, maxMs: 30_000 };

/**
 * A NACK only says where to look: Envoy also rejects a valid secret whose TLS context has a bad one. So each is sent
 * again after the search, unless it has been replaced by then.
 */
export function createSecretAckHandler({
  dryRuns,
  contextOf,
  retry,
  onUnexplained,
  clock,
}: SecretAckOptions): SecretAckHandler {
  /** The secrets of rejected responses that no search has taken yet. */
  const nackedNames = new Map<ConfigurationKey, Set<string>>();
  /** The number of searches since a secret was last accepted. */
  const searchCounts = new Map<ConfigurationKey, number>();
  const timers = new Set<() => void>();

  function* search(proxy: ConfigurationKey): DryRunSearch {
    const names = nackedNames.get(proxy) ?? new Set<string>();
    nackedNames.delete(proxy);
    const context = contextOf(proxy);
    const contexts = tlsContextsUsingSecrets(context.ir, proxy, names);
    if (!(yield* quarantineBadSecrets(contexts, context))) {
      // Each secret is valid, but not with the other settings of its chain.
      const chains = contexts.flatMap((each) => ("listener" in each && !each.listener.quic ? [each] : []));
      for (const [listener, inProxy] of Map.groupBy(chains, (each) => each.listener)) {
        const result = yield* findRejectedChains(
          listener,
          inProxy.map(({ chain }) => chain),
          context,
        );
        if (result.kind === "unexplained") onUnexplained(listener, result.error);
      }
    }
    const count = searchCounts.get(proxy) ?? 0;
    searchCounts.set(proxy, count + 1);
    const cancel = clock.after(backoffDelay(count, retryDelays), () => {
      timers.delete(cancel);
      for (const name of names) retry(proxy, "secret", name);
    });
    timers.add(cancel);
  }

  function handleNack({ proxy, resources, message }: XdsAck): void {
    const [only, other] = resources;
    const { ir, accuse: quarantinerOf } = contextOf(proxy);
    // A filter's password shares no context with other secrets, so it is the cause if it was rejected on its own.
    const filter =
      only && !other && !ir.secrets.get(only.name) ? findFilterUsingSecret(ir, proxy, only.name) : undefined;
    if (filter !== undefined) return quarantinerOf(filter)(message);
    const names = nackedNames.get(proxy) ?? new Set<string>();
    for (const { name } of resources) names.add(name);
    nackedNames.set(proxy, names);
    dryRuns.add(proxy, "secrets", search(proxy));
  }

  return {
    handle: (ack) => {
      if (ack.kind === "refused") handleNack(ack);
      else searchCounts.delete(ack.proxy);
      return ack.kind === "refused";
    },
    close: () => {
      for (const cancel of timers) cancel();
    },
  };
}

/** The `quarantineKey` of the HTTPFilter that has this secret, for a route or for a collector of telemetry. */
function findFilterUsingSecret(
  { virtualHosts, listeners }: Ir,
  proxy: ConfigurationKey,
  secret: string,
): string | undefined {
  const inProxy = <User extends Pick<Listener, "proxy">>(users: Table<User>): readonly User[] =>
    [...users.keys()].flatMap((key) => users.get(key) ?? []).filter((user) => user.proxy === proxy);
  const filters = [
    ...inProxy(virtualHosts).flatMap(filtersOfHost),
    ...inProxy(listeners).flatMap(credentialsOfCollectors),
  ];
  const { origin } = filters.find((filter) => filterSecretsOf(filter).some(({ name }) => name === secret)) ?? {};
  return origin && quarantineKey(origin.kind, origin.namespace, origin.name);
}
