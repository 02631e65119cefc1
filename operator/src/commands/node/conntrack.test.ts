import assert from "node:assert/strict";
import { parseConnections } from "./conntrack.ts";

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
