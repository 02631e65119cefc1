import { type Logger, silentLogger } from "../../../core/lib/index.ts";
import type { ApiServer } from "../api-server.ts";
import { createCredentialSource } from "../credentials.ts";
import { createHttpApiServer } from "../http-api-server.ts";

/** Connects over plain HTTP without credentials. */
export function connectPlainly(server: string, logger: Logger = silentLogger): ApiServer {
  const credentials = createCredentialSource(() => Promise.resolve({ headers: {}, tls: {} }));
  return createHttpApiServer({ server, credentials, logger });
}
