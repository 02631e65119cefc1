// Sends requests to an OCI registry, answers its authentication challenges, and falls back on plain HTTP if allowed.
import type { Sensitive } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import { type HttpGetOptions, type HttpResponse, UnreachableFault } from "../http/index.ts";
import { authorizeAtRegistry, type RegistryAuthOptions } from "./authorization.ts";
import { formatImageReference, type ImageReference } from "./reference.ts";

/** Requests to one repository of a registry, with one set of credentials. */
export type RegistryConnection = {
  /**
   * Sends a request, and returns the response whatever its status. `target` is relative to the repository, or a
   * location that the registry has named.
   */
  readonly send: (
    target: string,
    request: Pick<HttpGetOptions, "method" | "headers" | "body">,
  ) => Promise<HttpResponse>;
};

const maxChallengers = 3;

export function connectToRegistry(
  reference: ImageReference,
  actions: "pull" | "pull,push",
  { client, credentials, signal }: Omit<RegistryAuthOptions, "scope">,
): RegistryConnection {
  const { registry, repository } = reference;
  const name = formatImageReference(reference);
  const scope = `repository:${repository}:${actions}`;
  let origin = new URL(`https://${registry}`);
  /** Keyed by origin. */
  const authorizations = new Map<string, Sensitive>();

  /** Responds to one challenge of each server: at the first request, or when a token has expired or lacks a scope. */
  const send: RegistryConnection["send"] = async (target, request) => {
    function sendAuthorized(at: URL): Promise<HttpResponse> {
      const url = new URL(target, new URL(`/v2/${repository}/`, at));
      const isPinned = request.method === undefined && target.startsWith("blobs/") && at === origin;
      return client.get(url, {
        ...request,
        authorization: authorizations.get(url.origin),
        authorizations,
        isPinned,
        signal,
      });
    }
    for (const challengers = new Set<string>(); ;) {
      const response = await sendWithFallback(sendAuthorized);
      const { url: server = new URL(target, origin) } = response;
      if (response.status !== 401 || challengers.has(server.origin) || challengers.size === maxChallengers)
        return response;
      response.body.destroy();
      challengers.add(server.origin);
      // A redirect may have led to another server. Its challenge could name any token server, so we respond to it
      // without this registry's credentials.
      const isOwn = server.origin === origin.origin;
      const login = { client, scope, signal, credentials: isOwn ? credentials : undefined };
      const authorization = await authorizeAtRegistry(server, response.headers["www-authenticate"], login);
      const who = isOwn ? "the registry" : `the registry redirects to ${server.host}, which`;
      if (authorization === undefined)
        throw new ModuleFault("Unauthorized", `${name}: ${who} asks for credentials, and there are none for it`);
      authorizations.set(server.origin, authorization);
    }
  };

  /** The HTTP client throws if plain HTTP is not allowed for this host. */
  async function sendWithFallback(sendAuthorized: (at: URL) => Promise<HttpResponse>): Promise<HttpResponse> {
    try {
      return await sendAuthorized(origin);
    } catch (error) {
      if (!(error instanceof UnreachableFault) || error.origin !== origin.origin || origin.protocol === "http:")
        throw error;
      const plain = new URL(`http://${registry}`);
      const mayBeAt80 = error.isPortClosed && !/:\d+$/.test(registry) && client.isInsecure(plain);
      if (!error.speaksPlainHttp && !mayBeAt80) throw error;
      const response = await sendAuthorized(plain);
      origin = plain;
      return response;
    }
  }

  return { send };
}
