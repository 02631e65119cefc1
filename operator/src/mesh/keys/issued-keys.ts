// Issues and renews the mesh's SPIFFE certificates (SVIDs) and keys. Each replica does so in memory for the Envoys that
// are connected to it, and serves them by SDS.
import { issueCertificate, type KeyPair, validityFrom } from "../../cluster/identity/index.ts";
import {
  gatewayOf,
  gatewaySpiffeId,
  isIdentitySecretName,
  nodesConfiguration,
  nodeSpiffeId,
  ownIdentitySecretName,
  spiffeIdsAllowedOnNode,
} from "../../core/ir/index.ts";
import { type Clock, isRenewalDue, type Logger, messageOf, onEachTick, type TimePeriod } from "../../core/lib/index.ts";
import type { XdsResource } from "../../core/envoy-facts/index.ts";
import type { PerClientSecrets, SecretsClient } from "../../serve/ads/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { buildSecret } from "../../xds/index.ts";

export type MeshKeyIssuer = {
  /** Gives the xDS server the secrets of one connected Envoy. */
  readonly open: (client: SecretsClient) => PerClientSecrets;
  /** From now on, each round of the reconciler decides who gets which keys. */
  readonly follow: (reconciler: Pick<Reconciler, "onRound" | "translation">) => void;
  /** Sets the CA that signs. A new one replaces all keys. */
  readonly signWith: (authority: KeyPair | undefined) => void;
  /** Resolves when the keys that are due now have been issued. */
  readonly issued: () => Promise<void>;
};

type MeshKeyIssuerOptions = { readonly logger: Logger; readonly clock: Clock; readonly now?: () => number };

export const lifetimeMs = 24 * 3_600_000;
const renewAfterMs = 8 * 3_600_000;

/**
 * The key of one SPIFFE ID. `resource` is undefined until the key is first issued, and `validity` is undefined while
 * the key waits to be issued.
 */
type IssuedKey = { readonly id: string; resource?: XdsResource; validity?: TimePeriod | undefined };

/** An expired validity period, for a key that could not be issued, so that the next tick tries again. */
const expiredValidity: TimePeriod = { fromMs: 0, untilMs: 0 };

type KeyHolder = SecretsClient & { readonly keys: Map<string, IssuedKey> };

export function createMeshKeyIssuer({ logger, clock, now = Date.now }: MeshKeyIssuerOptions): MeshKeyIssuer {
  const holders = new Set<KeyHolder>();
  /** The SPIFFE IDs of each node's pods and their Services. */
  const idsByNode = new Map<string, readonly string[]>();
  let trustDomain: string | undefined;
  let authority: KeyPair | undefined;
  /** Keys are issued one at a time, so that a thousand nodes that connect at once do not starve the loop. */
  let issueQueue = Promise.resolve();

  /** The SPIFFE IDs that an Envoy may have, by secret name. Only its certificate counts, never what it claims. */
  function allowedIdsOf({ proxy, node }: SecretsClient): ReadonlyMap<string, string> {
    if (trustDomain === undefined) return new Map();
    const ownSecretName = ownIdentitySecretName(trustDomain);
    if (proxy !== nodesConfiguration) return new Map([[ownSecretName, gatewaySpiffeId(trustDomain, gatewayOf(proxy))]]);
    if (node === undefined) return new Map();
    return new Map([
      [ownSecretName, nodeSpiffeId(trustDomain, node)],
      ...(idsByNode.get(node) ?? []).map((id) => [id, id] as const),
    ]);
  }

  function issue(holder: KeyHolder, name: string, key: IssuedKey): void {
    const isStillNeeded = () => holder.keys.get(name) === key;
    key.validity = undefined;
    async function sign(): Promise<void> {
      if (authority === undefined || !isStillNeeded()) return;
      // An SVID must have both usages: https://github.com/spiffe/spiffe/blob/main/standards/X509-SVID.md#44-extended-key-usage
      const subject = { commonName: "gatewright", uris: [key.id], use: "both" } as const;
      const nowMs = now();
      const lifetime = validityFrom(nowMs, lifetimeMs);
      const { certificate, privateKey } = await issueCertificate(authority, subject, lifetime);
      const { encoded } = buildSecret({ name, certificateChain: certificate, privateKey });
      if (encoded === undefined || !isStillNeeded()) return;
      key.resource = { name, ...encoded };
      key.validity = { fromMs: lifetime.notBefore.getTime(), untilMs: nowMs + renewAfterMs };
      holder.onChange(name);
    }
    issueQueue = issueQueue.then(sign).catch((error: unknown) => {
      logger.error({ identity: key.id, err: messageOf(error) }, "a key of the mesh cannot be issued; trying again");
      key.validity = expiredValidity;
    });
  }

  function syncKeys(holder: KeyHolder, grants = allowedIdsOf(holder)): void {
    for (const [name, key] of holder.keys) {
      if (grants.get(name) === key.id) continue;
      holder.keys.delete(name);
      holder.onChange(name);
    }
    for (const [name, id] of grants) {
      if (holder.keys.has(name)) continue;
      const key = { id };
      holder.keys.set(name, key);
      issue(holder, name, key);
    }
  }

  // The tick timer does not keep the process alive, so it need not be stopped.
  onEachTick(clock, () => {
    const nowMs = now();
    for (const holder of holders)
      for (const [name, key] of holder.keys)
        if (key.validity && isRenewalDue(key.validity, nowMs)) issue(holder, name, key);
  });

  return {
    open: (client) => {
      const holder: KeyHolder = { ...client, keys: new Map() };
      holders.add(holder);
      syncKeys(holder);
      return {
        get: (name) => {
          if (!isIdentitySecretName(name)) return undefined;
          const key = holder.keys.get(name);
          return key === undefined ? "gone" : (key.resource ?? "leave");
        },
        close: () => {
          holders.delete(holder);
          holder.keys.clear();
        },
      };
    },
    follow: ({ onRound, translation: { meshNodes, enrolments } }) => {
      const changedNodes = meshNodes.watch();
      onRound(() => {
        const changed = changedNodes.take();
        for (const name of changed) {
          const node = meshNodes.get(name);
          if (node === undefined) idsByNode.delete(name);
          else idsByNode.set(name, spiffeIdsAllowedOnNode(node));
        }
        const before = trustDomain;
        trustDomain = enrolments.trust.get(nodesConfiguration)?.trustDomain;
        if (before === trustDomain && changed.size === 0) return;
        for (const holder of holders) if (before !== trustDomain || changed.has(holder.node ?? "")) syncKeys(holder);
      });
    },
    issued: () => issueQueue,
    signWith: (next) => {
      if (next?.certificate === authority?.certificate) return;
      authority = next;
      for (const holder of holders) for (const [name, key] of holder.keys) issue(holder, name, key);
    },
  };
}
