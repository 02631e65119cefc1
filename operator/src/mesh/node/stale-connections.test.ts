import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { silentLogger } from "../../core/lib/index.ts";
import { marks } from "./ruleset.ts";
import type { RunProgram } from "./run-program.ts";
import { createStaleConnections } from "./stale-connections.ts";

const idle = (source: string, sourcePort: number, replyPort: number, mark: number) =>
  `tcp 6 301 ESTABLISHED src=${source} dst=10.96.0.1 sport=${sourcePort} dport=80 src=10.0.0.1 dst=${source} sport=${replyPort} mark=${mark}\n`;

describe("createStaleConnections()", () => {
  it("resets a new consumer's older connection, but neither its new one nor one of the node itself", async function () {
    if (!existsSync("/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_established")) return this.skip();
    const listings = [
      "",
      idle("127.0.0.1", 1, 8080, 0) +
        idle("10.1.0.7", 2, 15_001, marks.captured + marks.consumer) +
        idle("10.1.0.7", 3, 15_001, marks.captured),
    ];
    const firstDeleted = Promise.withResolvers<string>();
    const run: RunProgram = async (program, args) => {
      if (args[0] === "-D") firstDeleted.resolve(args.join(" "));
      // Without a rule, nothing connects to the client.
      return { code: program === "nft" ? 1 : 0, err: "", out: args.includes("ipv4") ? (listings.shift() ?? "") : "" };
    };
    const stale = createStaleConnections(run, 15_001, silentLogger);
    const capture = {
      address: "10.96.0.1",
      port: 80,
      others: { name: "everyone", isHttp: true },
      isFiltered: false,
      isClosed: false,
    };
    stale.update([{ ...capture, pods: [] }]);
    stale.update([
      { ...capture, pods: [{ address: "10.1.0.7", id: "a", chain: { name: "clients of blog", isHttp: true } }] },
    ]);
    assert.match(await firstDeleted.promise, /--sport 3 /);
    stale.close();
  });
});
