// Tests whether a CA works for mTLS, by a TLS handshake in memory. Unlike a check of signatures, that also finds name
// constraints, extended key usages, unknown critical extensions and weak keys.
import { once } from "node:events";
import { duplexPair } from "node:stream";
import { connect, createServer, type TLSSocket } from "node:tls";
import { messageOf, trustAnchorsOf } from "../../core/lib/index.ts";
import { type CertificateSubject, issueCertificate, validityFrom } from "./authority.ts";
import type { CaTrust } from "./trust.ts";

/** Issues a server's and a client's certificate. Returns why they fail to verify each other, if they do. */
export async function testCaHandshake(
  trust: CaTrust,
  server: CertificateSubject,
  client: CertificateSubject,
): Promise<string | undefined> {
  async function tlsOptionsFor(subject: CertificateSubject) {
    const pair = await issueCertificate(trust.authority, subject, validityFrom(Date.now(), 60_000));
    const ca = trustAnchorsOf(trust.bundle);
    // The verdicts are read below, where they have a cause.
    return { cert: pair.certificate, key: pair.privateKey.reveal(), ca, rejectUnauthorized: false };
  }
  const [clientSide, serverSide] = duplexPair();
  try {
    const listener = createServer({ ...(await tlsOptionsFor(server)), requestCert: true });
    const clientSocket = connect({
      ...(await tlsOptionsFor(client)),
      socket: clientSide,
      checkServerIdentity: () => undefined,
    });
    const accepted = new Promise<TLSSocket>((resolve, reject) => {
      listener.on("secureConnection", resolve).on("tlsClientError", reject).emit("connection", serverSide);
    });
    const [serverSocket] = await Promise.all([accepted, once(clientSocket, "secureConnect")]);
    return verificationFailureOf(clientSocket, "server") ?? verificationFailureOf(serverSocket, "client");
  } catch (error) {
    return messageOf(error);
  } finally {
    clientSide.destroy();
    serverSide.destroy();
  }
}

function verificationFailureOf({ authorized, authorizationError }: TLSSocket, peer: string): string | undefined {
  if (authorized) return undefined;
  const code = String(authorizationError);
  // Node has no code for these causes.
  const cause =
    code === "UNSPECIFIED" ? "probably a name constraint, an unknown critical extension or a weak key" : code;
  return `a ${peer}'s certificate is rejected (${cause})`;
}
