import { hash, randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { fieldOf, type Logger } from "../../core/lib/index.ts";
import { bearerToken, type DashboardHandler, HttpError, maxHeaderSize, sameOriginListener } from "./http.ts";

export type LoopbackServer = {
  /** The URL to open. The access key follows the `#`, so that browsers do not send it as part of the URL. */
  readonly link: string;
  readonly close: () => void;
};

const digest = (text: string) => hash("sha256", text, "buffer");

/** Serves on 127.0.0.1. Other users of the machine can connect too, so everything below `/api` needs a random key. */
export async function serveOnLoopback(port: number, logger: Logger, handle: DashboardHandler): Promise<LoopbackServer> {
  const key = randomBytes(24).toString("base64url");
  const server = createServer(
    { maxHeaderSize },
    sameOriginListener(["127.0.0.1", "localhost"], logger, async (request, response, url) => {
      const hasKey = timingSafeEqual(digest(bearerToken(request.headers.authorization)), digest(key));
      if (url.pathname.startsWith("/api") && !hasKey)
        throw new HttpError(
          401,
          "The access key is missing or outdated. Open the whole link that gatewright has printed.",
        );
      await handle(request, response, url);
    }),
  );
  await once(server.listen(port, "127.0.0.1"), "listening");
  return {
    link: `http://127.0.0.1:${Number(fieldOf(server.address(), "port"))}/#key=${key}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
