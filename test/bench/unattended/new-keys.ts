// Fifty teams have five limits each on one listener, and every request brings a new key.
import { connect } from "node:net";
import { filterRef, manifest } from "../../support/manifest.ts";

const [teams, limitsOfTeam] = [50, 5];

function objectsOf(namespace: string): readonly object[] {
  const filter = (name: string, spec: object) => manifest("HTTPFilter", { name, namespace }, { spec });
  const names = Array.from({ length: limitsOfTeam }, (_, index) => `limit-${index}`);
  return [
    filter("app", { directResponse: { status: 200 } }),
    ...names.map((name) =>
      filter(name, { localRateLimit: { requests: 100, per: "1m", keys: { headers: ["x-key"] } } }),
    ),
    manifest(
      "HTTPRoute",
      { name: "api", namespace },
      {
        spec: {
          parentRefs: [{ name: "gw", namespace: "team-a", sectionName: "http" }],
          hostnames: [`${namespace}.test`],
          rules: names.map((name) => ({
            matches: [{ path: { value: `/${name}` } }],
            filters: [filterRef(name), filterRef("app")],
          })),
        },
      },
    ),
  ];
}

export const limitsOfTeams = Array.from({ length: teams }, (_, team) => objectsOf(`team-${team}`))
  .flat()
  .map((object) => JSON.stringify(object));

const requestWith = (key: number): string =>
  `GET /limit-${Math.floor(key / teams) % limitsOfTeam} HTTP/1.1\r\nhost: team-${key % teams}.test\r\nx-key: ${key}\r\n\r\n`;

const connections = 32;

/** A connection stops at the first response that is not 200. Envoy would close one that pipelines its requests. */
export async function sendNewKeys(port: number, count: number): Promise<void> {
  let [sent, served] = [0, 0];
  async function sendOnOneConnection(): Promise<void> {
    const socket = connect(port, "127.0.0.1").setEncoding("latin1");
    socket.write(requestWith(sent++));
    // A response has no body, so it arrives in one piece.
    for await (const response of socket) {
      if (!response.startsWith("HTTP/1.1 200")) return;
      served++;
      if (sent >= count) return;
      socket.write(requestWith(sent++));
    }
  }
  await Promise.allSettled(Array.from({ length: connections }, sendOnOneConnection));
  if (served < count) throw new Error(`Envoy has served only ${served} of ${count} new keys`);
}
