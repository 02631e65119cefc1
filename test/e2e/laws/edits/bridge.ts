// Joins a pod's network to the test's through Unix sockets, so that the mesh gets the same clients and servers.
// As a program, it takes its links as JSON, and prints a line when it listens.
import { once } from "node:events";
import { connect, createServer, type Server } from "node:net";

type Address = { readonly path: string } | { readonly host: string; readonly port: number };
export type Link = { readonly from: Address; readonly to: Address };

export async function startBridge({ from, to }: Link): Promise<Server> {
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ ...to, noDelay: true });
    near.on("error", () => far.destroy()).pipe(far);
    far.on("error", () => near.destroy()).pipe(near);
  });
  await once(server.listen(from), "listening");
  return server;
}

if (import.meta.main) {
  await Promise.all((JSON.parse(process.argv[2] ?? "") as readonly Link[]).map(startBridge));
  process.stdout.write("listening\n");
}
