import { once } from "node:events";
import { connect, createServer, type Server } from "node:net";
import { fieldOf } from "../../core/lib/index.ts";

export const loopback = "127.0.0.1";

/** Listens on a free port of this machine alone, and returns it. The server does not keep the process alive. */
export async function listen(server: Server): Promise<number> {
  await once(server.unref().listen(0, loopback), "listening");
  return Number(fieldOf(server.address(), "port"));
}

export async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, loopback);
  return await once(socket, "connect")
    .then(Boolean, () => false)
    .finally(() => socket.destroy());
}

export async function freePort(): Promise<number> {
  await using server = createServer();
  return await listen(server);
}
