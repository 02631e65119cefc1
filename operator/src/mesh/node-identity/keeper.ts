// Runs on each mesh node: gets and renews the client certificate with which the node's Envoy connects to xDS.
import { createPrivateKey, generateKeyPairSync, X509Certificate } from "node:crypto";
import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import {
  type Clock,
  createBackoff,
  isIssuedBy,
  isRenewalDue,
  lifetimeElapsed,
  type Logger,
  messageOf,
  Sensitive,
  systemClock,
  tickMs,
  validityPeriodOf,
} from "../../core/lib/index.ts";
import {
  type CertificateReply,
  type OperatorAddress,
  requestNodeCertificate,
  type SharedFiles,
} from "./request-certificate.ts";
import { nodeOfCommonName } from "./protocol.ts";

export type NodeIdentityOptions = {
  readonly operator: OperatorAddress;
  /** The folder with the `tls.crt`, `tls.key` and `ca.crt` that all nodes share. */
  readonly secretFolder: string;
  /** The pod's token, which the kubelet replaces before it expires. */
  readonly tokenFile: string;
  /** A private folder whose files outlast a restart of the container. */
  readonly folder: string;
  readonly logger: Logger;
  readonly clock?: Clock;
  /** Milliseconds since 1970. Default: `Date.now`. */
  readonly now?: () => number;
};

export type NodeIdentity = {
  /**
   * The file with Envoy's certificate and key. While the node has no valid ones, it has those that all nodes share,
   * so that Envoy can start. The operator refuses them.
   */
  readonly pairFile: string;
  /** Why the node has no certificate of its own. Undefined while it has a valid one, even if renewal fails. */
  readonly problem: () => string | undefined;
  readonly close: () => void;
};

const renewalFraction = 1 / 3;

/** Resolves at once if a valid certificate is stored, otherwise after the first attempt. */
export async function keepNodeIdentity(options: NodeIdentityOptions): Promise<NodeIdentity> {
  const { secretFolder, folder, logger, clock = systemClock, now = Date.now } = options;
  const pairFile = join(folder, "identity", "pair.pem");
  // The same backoff as that of Envoy's own connection to the operator.
  const backoff = createBackoff({ firstMs: 200, maxMs: 2_000 });
  let certAndKeyPem = await readFile(pairFile, "utf8").catch(() => "");
  let problem: string | undefined;
  let lastLoggedFailure: string | undefined;
  let cancel: (() => void) | undefined;
  let isClosed = false;

  async function readShared(): Promise<SharedFiles> {
    const read = (name: string) => readFile(join(secretFolder, name), "utf8");
    return { authorities: await read("ca.crt"), certificate: await read("tls.crt"), key: await read("tls.key") };
  }

  /** Replaces the file with the certificate and key by a rename, which makes Envoy read it again. */
  async function writePairFile(next: string): Promise<void> {
    if (next === certAndKeyPem) return;
    const tempFile = join(folder, "pair.new");
    await writeFile(tempFile, next, { mode: 0o600 });
    await rename(tempFile, pairFile);
    certAndKeyPem = next;
  }

  const isValid = ({ authorities }: SharedFiles): boolean =>
    nodeNameInPem(certAndKeyPem) !== undefined &&
    lifetimeElapsed(certAndKeyPem, now()) < 1 &&
    isIssuedBy(certAndKeyPem, authorities);

  async function exchangeTokenForCertificate(shared: SharedFiles): Promise<CertificateReply> {
    const { publicKey, privateKey } = generateKeyPairSync("ec", {
      namedCurve: "P-256",
      publicKeyEncoding: { type: "spki", format: "pem" },
      privateKeyEncoding: { type: "pkcs8", format: "pem" },
    });
    const token = new Sensitive((await readFile(options.tokenFile, "utf8")).trim());
    const reply = await requestNodeCertificate(options.operator, shared, { token, publicKey });
    if (reply.kind === "issued") await writePairFile(`${reply.certificate}${privateKey}`);
    return reply;
  }

  function logFailure(reply: CertificateReply, hasOwnCertificate: boolean): void {
    const failure =
      "message" in reply
        ? `${reply.kind === "refused" ? "the node gets no certificate" : "the operator cannot be reached"}: ${reply.message}`
        : undefined;
    if (failure === undefined || hasOwnCertificate) problem = undefined;
    else if (reply.kind === "refused" || problem !== undefined) problem = failure;
    // Log a failure only if it is new. Failed connections all count as the same, because their messages differ only in
    // the time.
    const failureKey = reply.kind === "refused" ? failure : reply.kind;
    if (failure === undefined) logger.info({ node: nodeNameInPem(certAndKeyPem) }, "got a certificate for this node");
    else if (failureKey !== lastLoggedFailure) logger.warn({}, failure);
    lastLoggedFailure = failureKey;
  }

  /** Renews the certificate if that is due. Resolves to the delay before the next check. */
  async function renewIfDue(): Promise<number> {
    const shared = await readShared();
    if (isValid(shared) && !isRenewalDue(validityPeriodOf(certAndKeyPem, renewalFraction), now())) {
      problem = undefined;
      return tickMs;
    }
    const reply = await exchangeTokenForCertificate(shared).catch(toRefusedReply);
    const hasOwnCertificate = reply.kind === "issued" || isValid(shared);
    logFailure(reply, hasOwnCertificate);
    if (hasOwnCertificate) backoff.reset();
    else await writePairFile(`${shared.certificate.trim()}\n${shared.key}`);
    return hasOwnCertificate || reply.kind === "refused" ? tickMs : backoff.next();
  }

  async function renewAndReschedule(): Promise<void> {
    const delayMs = await renewIfDue().catch((error: unknown) => {
      logFailure(toRefusedReply(error), false);
      return tickMs;
    });
    if (!isClosed) cancel = clock.after(delayMs, () => void renewAndReschedule());
  }

  await mkdir(dirname(pairFile), { recursive: true, mode: 0o700 });
  if (await readShared().then(isValid, () => false)) void renewAndReschedule();
  else {
    problem = "the node has no certificate yet";
    await renewAndReschedule();
  }
  return {
    pairFile,
    problem: () => problem,
    close: () => {
      isClosed = true;
      cancel?.();
    },
  };
}

const toRefusedReply = (error: unknown): CertificateReply => ({ kind: "refused", message: messageOf(error) });

/** The node that a certificate names. Undefined if it names none, or if a crash has cut the file short. */
function nodeNameInPem(certAndKeyPem: string): string | undefined {
  try {
    const certificate = new X509Certificate(certAndKeyPem);
    const isWhole = certificate.checkPrivateKey(createPrivateKey(certAndKeyPem));
    return isWhole ? nodeOfCommonName(certificate.subject.replace(/^CN=/, "")) : undefined;
  } catch {
    return undefined;
  }
}
