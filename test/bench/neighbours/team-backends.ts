// The team's backends in the lab's network: one answers 1 MB of JSON, and the other reads nothing.
import { createServer } from "node:http";
import { createServer as createTcpServer } from "node:net";

const { address, app, stuck } = JSON.parse(process.argv[2] ?? "{}") as { address: string; app: number; stuck: number };
const body = JSON.stringify(Array.from({ length: 25_000 }, (_, id) => ({ id, price: Math.sin(id) })));

createServer((_, response) => response.setHeader("content-type", "application/json").end(body)).listen(app, address);
createTcpServer({ pauseOnConnect: true }).listen(stuck, address);
process.stdin.resume().on("end", () => process.exit(0));
