// Keeps a CA and its trust bundle (the `trust`) in a Secret that all replicas share: creates it, renews it, and
// restores it from memory if the Secret is deleted or damaged.
import { apiFailure, type ApiResponse, type ApiServer, isSuccess, resourcePath } from "../kubernetes/index.ts";
import { isValidAt, lifetimeElapsed, type Logger, validityPeriodOf } from "../../core/lib/index.ts";
import {
  type CaTrust,
  createTrust,
  parseTrust,
  renewTrust,
  type SecretData,
  switchToNextCaAt,
  trustToSecretData,
} from "./trust.ts";

export type StoredTrustOptions = {
  readonly api: ApiServer;
  /** The API server through which the Secret is first read or created. Default: `api`. */
  readonly apiAtStart?: ApiServer;
  readonly logger: Logger;
  readonly namespace: string;
  /** The name of the CA's Secret. A Secret that an admin created is used but never changed. */
  readonly secretName: string;
  /** Milliseconds since 1970. Default: `Date.now`. */
  readonly now?: () => number;
};

/** Keeps our copy of the CA in sync with the Secret that stores it. */
export type CaMaintenance = {
  /** Call it with the Secret's current state: another replica or an admin may have changed or damaged it. */
  readonly observe: (secret: ObservedSecret | undefined) => Promise<void>;
  /** What is wrong with the Secret; undefined if it is valid. The last valid content stays in use in any case. */
  readonly damage: () => CaSecretProblem | undefined;
  /**
   * If `mayWrite`, restores a deleted or damaged Secret from memory, so that all certificates stay valid. Returns the
   * restored Secret; undefined if there was nothing to do, another replica was faster, or the Secret is an admin's.
   * Throws if the Secret cannot be written.
   */
  readonly mend: (mayWrite: boolean) => Promise<ObservedSecret | undefined>;
  /**
   * Renews the certificates that are due, and the CA only if `mayWrite`. Call it at each tick and after a change of
   * leader.
   */
  readonly renew: (mayWrite: boolean) => Promise<void>;
};

export type StoredTrust = CaMaintenance & { readonly current: () => CaTrust };

export type ObservedSecret = {
  readonly metadata: {
    readonly labels?: Readonly<Record<string, string>>;
    readonly resourceVersion?: string;
    readonly uid?: string;
  };
  readonly type?: string;
  readonly data?: SecretData;
};

type CaSecretProblem = {
  readonly message: string;
  /** Whether we may restore the Secret; one that an admin created is not ours. */
  readonly isOurs: boolean;
  /** The damaged Secret; undefined if it was deleted. */
  readonly secret?: ObservedSecret;
};

type StoredCa = { readonly trust: CaTrust; readonly version: string | undefined; readonly isOurs: boolean };

const formatDate = (ms: number): string => new Date(ms).toISOString();

/** Why the signing CA is not valid now, if it is not. */
function caValidityProblem({ authority }: CaTrust, nowMs: number): string | undefined {
  const { fromMs, untilMs } = validityPeriodOf(authority.certificate);
  if (nowMs < fromMs) return `its CA is not valid before ${formatDate(fromMs)}`;
  return nowMs >= untilMs ? `its CA expired at ${formatDate(untilMs)}` : undefined;
}

const isSecret = (body: unknown): body is ObservedSecret =>
  typeof body === "object" && body !== null && "metadata" in body && typeof body.metadata === "object";

const managedBy = { "app.kubernetes.io/managed-by": "gatewright" };
const hasManagedByLabel = ({ metadata }: ObservedSecret): boolean =>
  metadata.labels?.["app.kubernetes.io/managed-by"] === "gatewright";

/** `purpose` completes "the CA for" in log messages. Throws if the Secret cannot be read, created or used. */
export async function openStoredTrust(
  options: StoredTrustOptions,
  { purpose, onChange }: { readonly purpose: string; readonly onChange: () => Promise<void> | void },
): Promise<StoredTrust> {
  const { api, apiAtStart = api, logger, namespace, secretName, now = Date.now } = options;
  const secretKey = `Secret ${namespace}/${secretName}`;
  let { trust, version, isOurs } = await readOrCreateSecret().then(withValidAuthority);
  let damage: CaSecretProblem | undefined;
  let lastWarning: string | undefined;
  warnOfExpiry();

  function pathOf(name?: string): string {
    return resourcePath({
      group: "",
      version: "v1",
      plural: "secrets",
      namespace,
      ...(name !== undefined && { name }),
    });
  }

  async function readOrCreateSecret() {
    const found = await apiAtStart.request({ method: "GET", path: pathOf(secretName) });
    if (isSuccess(found)) return parseResponse(found);
    if (found.status !== 404) throw new Error(`${secretKey} cannot be read: ${apiFailure(found)}`);
    const created = await apiAtStart.request({
      method: "POST",
      path: pathOf(),
      body: buildSecret(await createTrust(now())),
    });
    if (isSuccess(created)) {
      logger.info({ secret: `${namespace}/${secretName}` }, `created a CA for ${purpose}`);
      return parseResponse(created);
    }
    // Another replica was faster.
    const again =
      created.status === 409 ? await apiAtStart.request({ method: "GET", path: pathOf(secretName) }) : created;
    if (!isSuccess(again)) throw new Error(`${secretKey} cannot be created: ${apiFailure(created)}`);
    return parseResponse(again);
  }

  /**
   * Replaces a CA of ours that is not valid, such as one from an old backup, before it signs anything. If that fails,
   * the leader tries again.
   */
  async function withValidAuthority(read: StoredCa): Promise<StoredCa> {
    if (!read.isOurs || isValidAt(read.trust.authority.certificate, now())) return read;
    const response = await replaceSecret(apiAtStart, read, await renewTrust(read.trust, now()));
    return isSuccess(response) ? parseResponse(response) : readOrCreateSecret();
  }

  async function replaceSecret(
    server: ApiServer,
    before: Omit<StoredCa, "isOurs">,
    renewed: CaTrust,
  ): Promise<ApiResponse> {
    const body = buildSecret(renewed, before.version);
    const response = await server.request({ method: "PUT", path: pathOf(secretName), body });
    const problem = caValidityProblem(before.trust, now());
    if (isSuccess(response) && problem !== undefined)
      logger.warn({ secret: `${namespace}/${secretName}`, problem }, `replaced the CA for ${purpose}`);
    return response;
  }

  function buildSecret(desiredTrust: CaTrust, resourceVersion?: string, type = "kubernetes.io/tls") {
    return {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: secretName, namespace, labels: managedBy, ...(resourceVersion && { resourceVersion }) },
      type,
      data: trustToSecretData(desiredTrust),
    };
  }

  function parseResponse({ body }: ApiResponse) {
    const result = isSecret(body) ? readSecret(body) : "it is not a Secret";
    if (typeof result === "string")
      throw new Error(`${secretKey} cannot be used: ${result}; delete it to have a new one created`);
    return result;
  }

  function readSecret(secret: ObservedSecret): StoredCa | string {
    const parsed = parseTrust(secret.data ?? {});
    if (parsed.kind === "unusable") return parsed.message;
    return { trust: parsed.trust, version: secret.metadata.resourceVersion, isOurs: hasManagedByLabel(secret) };
  }

  /** A CA that is not valid now, such as one from an old backup, does not replace a valid one. */
  function readUpdate(secret: ObservedSecret): StoredCa | string {
    const read = readSecret(secret);
    if (typeof read === "string" || !isValidAt(trust.authority.certificate, now())) return read;
    return caValidityProblem(read.trust, now()) ?? read;
  }

  /** Records the damage. The CA in memory stays in use. */
  function recordDamage(message: string, secret: ObservedSecret | undefined): void {
    damage = {
      message,
      isOurs: isOurs && (secret === undefined || hasManagedByLabel(secret)),
      ...(secret !== undefined && { secret }),
    };
    logger.warn(
      { secret: `${namespace}/${secretName}`, problem: message },
      damage.isOurs
        ? "the CA's Secret cannot be used: restoring its last content"
        : "the CA's Secret cannot be used: its owner must fix it. Its last content stays in effect until the operator restarts",
    );
  }

  async function restoreSecret({ secret }: CaSecretProblem): Promise<ObservedSecret | undefined> {
    const response =
      secret === undefined
        ? await api.request({ method: "POST", path: pathOf(), body: buildSecret(trust) })
        : await api.request({
            method: "PUT",
            path: pathOf(secretName),
            // The Secret keeps its type, which is immutable.
            body: buildSecret(trust, secret.metadata.resourceVersion, secret.type),
          });
    // Somebody has created, changed or deleted the Secret meanwhile, which `observe` will report.
    if (response.status === 409 || (secret !== undefined && response.status === 404)) return undefined;
    if (!isSuccess(response) || !isSecret(response.body))
      throw new Error(`${secretKey} cannot be restored: ${apiFailure(response)}`);
    damage = undefined;
    await adoptStoredCa(parseResponse(response));
    return response.body;
  }

  async function adoptStoredCa(read: StoredCa): Promise<void> {
    const before = trust;
    ({ trust, version, isOurs } = read);
    if (before.bundle === trust.bundle && before.authority.certificate === trust.authority.certificate) return;
    logger.info({ secret: `${namespace}/${secretName}` }, `the CA for ${purpose} has changed`);
    await onChange();
  }

  async function renewAuthority(): Promise<void> {
    const renewed = await renewTrust(trust, now());
    if (renewed === trust) return;
    const response = await replaceSecret(api, { trust, version }, renewed);
    // On a conflict another replica has renewed the CA, which `observe` will report.
    if (isSuccess(response)) await adoptStoredCa(parseResponse(response));
    else if (response.status !== 409)
      logger.warn({ secret: `${namespace}/${secretName}`, failure: apiFailure(response) }, "the CA cannot be renewed");
  }

  /** Logs each problem with the validity period of an admin's CA once. */
  function warnOfExpiry(): void {
    if (isOurs) return;
    const { certificate } = trust.authority;
    const expiryNotice =
      lifetimeElapsed(certificate, now()) > switchToNextCaAt
        ? `its CA expires at ${formatDate(validityPeriodOf(certificate).untilMs)}`
        : undefined;
    const problem = caValidityProblem(trust, now()) ?? expiryNotice;
    if (problem !== undefined && problem !== lastWarning)
      logger.warn(
        { secret: `${namespace}/${secretName}`, problem },
        `the owner of the CA for ${purpose} must renew it`,
      );
    lastWarning = problem;
  }

  return {
    current: () => trust,
    observe: async (secret) => {
      const read = secret === undefined ? "it was deleted" : readUpdate(secret);
      if (typeof read === "string") return recordDamage(read, secret);
      damage = undefined;
      if (read.version !== version) await adoptStoredCa(read);
    },
    damage: () => damage,
    mend: async (mayWrite) => (mayWrite && damage?.isOurs === true ? await restoreSecret(damage) : undefined),
    renew: async (mayWrite) => {
      // A Secret that we refused earlier can become the better one just because time has passed.
      const read = damage?.secret && readUpdate(damage.secret);
      if (typeof read === "object") {
        damage = undefined;
        await adoptStoredCa(read);
      }
      if (mayWrite && isOurs && damage === undefined) await renewAuthority();
      warnOfExpiry();
    },
  };
}
