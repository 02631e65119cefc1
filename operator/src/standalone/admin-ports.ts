import { connect, createServer, type Server } from "node:net";
import type { Logger } from "../core/lib/index.ts";

/** Loopback ports for the admin interfaces of Envoys: one for each Gateway, from `firstPort` up. */
export type AdminPorts = {
  /** Opens ports for new Gateways and closes those of deleted ones. */
  readonly update: (socketPaths: ReadonlyMap<string, string>) => void;
  readonly close: () => void;
};

/**
 * Opens a TCP port for each Envoy's admin interface. That interface has a single address, our private socket, so
 * connections to the port are forwarded there.
 */
export function createAdminPorts(firstPort: number, logger: Logger): AdminPorts {
  const open = new Map<string, { readonly port: number; readonly server: Server; socketPath: string }>();

  function add(gateway: string, socketPath: string): void {
    const taken = new Set([...open.values()].map(({ port }) => port));
    let port = firstPort;
    while (taken.has(port)) port++;
    const server = createServer((client) => {
      const admin = connect(open.get(gateway)?.socketPath ?? socketPath);
      for (const end of [client, admin]) end.on("error", () => [client, admin].forEach((each) => each.destroy()));
      client.pipe(admin);
      admin.pipe(client);
    });
    server.on("error", (error) => logger.warn({ gateway, port, err: error.message }, "admin port cannot be opened"));
    server.listen(port, "127.0.0.1", () =>
      logger.info({ gateway }, `Envoy's admin interface is at http://127.0.0.1:${port}`),
    );
    open.set(gateway, { port, server, socketPath });
  }

  function remove(gateway: string): void {
    open.get(gateway)?.server.close();
    open.delete(gateway);
  }

  return {
    update: (socketPaths) => {
      for (const gateway of open.keys()) if (!socketPaths.has(gateway)) remove(gateway);
      for (const [gateway, socketPath] of socketPaths) {
        const entry = open.get(gateway);
        if (entry === undefined) add(gateway, socketPath);
        else entry.socketPath = socketPath;
      }
    },
    close: () => [...open.keys()].forEach(remove),
  };
}
