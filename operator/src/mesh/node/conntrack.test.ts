import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { parseConnections, unmarkConnections } from "./conntrack.ts";
import { type RunProgram, runProgram } from "./run-program.ts";
import { needNetworks } from "./testing/index.ts";

// As conntrack 1.4.7 prints it; the second line with nf_conntrack_acct, and with unacknowledged data.
const listing = `
tcp      6 431990 ESTABLISHED src=10.1.0.12 dst=10.96.0.10 sport=55406 dport=80 src=10.1.0.13 dst=10.1.0.12 sport=8080 dport=55406 [ASSURED] mark=0 use=1
tcp      6 299 ESTABLISHED src=10.1.0.11 dst=10.96.0.10 sport=53088 dport=80 packets=4 bytes=291 src=10.0.0.1 dst=10.1.0.11 sport=15001 dport=53088 [ASSURED] mark=64 use=1
tcp      6 117 TIME_WAIT src=10.1.0.12 dst=10.96.0.10 sport=55407 dport=80 src=10.1.0.13 dst=10.1.0.12 sport=8080 dport=55407 [ASSURED] mark=0 use=1
udp      17 29 src=10.1.0.12 dst=10.96.0.10 sport=55407 dport=53 src=10.1.0.13 dst=10.1.0.12 sport=53 dport=55407 mark=0 use=1
`;

describe("parseConnections()", () => {
  it("reads open TCP connections, and how long they have been idle", () => {
    const service = { destination: "10.96.0.10", port: 80 };
    assert.deepEqual(parseConnections(listing, 432_000), [
      { source: "10.1.0.12", sourcePort: 55_406, ...service, replyPort: 8080, mark: 0, idleSeconds: 10 },
      { source: "10.1.0.11", sourcePort: 53_088, ...service, replyPort: 15_001, mark: 64, idleSeconds: 0 },
    ]);
  });
});

describe("unmarkConnections(), with the real conntrack", () => {
  const namespace = `gwc${randomUUID().slice(0, 8)}`;
  const run: RunProgram = (program, args, input) =>
    runProgram("ip", ["netns", "exec", namespace, program, ...args], input);
  before(async () => {
    needNetworks();
    await runProgram("ip", ["netns", "add", namespace]);
  });
  after(() => runProgram("ip", ["netns", "delete", namespace]));

  it("reaches each of many connections to the address, and leaves other bits and addresses alone", async () => {
    const insert = (address: string, sourcePort: number) =>
      `-I -p tcp -s 10.1.0.1 -d ${address} --sport ${sourcePort} --dport 15002 --state ESTABLISHED -t 600 --mark 80\n`;
    const many = Array.from({ length: 1_000 }, (_, index) => insert("10.1.0.2", 1_024 + index));
    // conntrack opens /dev/stdin, which must be a pipe and not the socket that Node gives it.
    await run("sh", ["-c", "cat | conntrack -R -"], [...many, insert("10.1.0.3", 1_024)].join(""));
    await unmarkConnections(run, "10.1.0.2", 15_002, 64);
    const found = parseConnections((await run("conntrack", ["-L"])).out, 600);
    const groups = Map.groupBy(found, ({ destination, mark }) => `${destination} ${mark}`);
    const counts = Object.fromEntries([...groups].map(([group, { length }]) => [group, length]));
    assert.deepEqual(counts, { "10.1.0.2 16": 1_000, "10.1.0.3 80": 1 });
  });

  it("accepts an address without connections, and throws if conntrack fails", async () => {
    await unmarkConnections(run, "fd00:1::2", 15_002, 64);
    const withoutRights: RunProgram = (program, args) => run("setpriv", ["--reuid=65534", program, ...args]);
    await assert.rejects(unmarkConnections(withoutRights, "10.1.0.2", 15_002, 64), /Operation failed/);
  });
});
