import assert from "node:assert/strict";
import { formatCaptures, formatTable } from "./ruleset.ts";

describe("formatTable()", () => {
  it("has rules only for the IP families of the node", () => {
    const text = formatTable({ addresses: ["10.0.0.1"], port: 15_001 });
    assert.match(text, /ip daddr \. tcp dport @services4 .* dnat ip to 10\.0\.0\.1:15001/);
    assert.doesNotMatch(text, /dnat ip6/);
  });

  it("declares no set with a single type, which would crash the older nft of kube-proxy", () => {
    assert.doesNotMatch(formatTable({ addresses: ["10.0.0.1"], port: 15_001, transparentMark: 1 }), /{ type \w+;/);
  });

  it("keeps captures that exist", () => {
    assert.doesNotMatch(formatTable({ addresses: ["10.0.0.1", "fd00::1"], port: 15_001 }), /flush (set|table)|delete/);
  });
});

describe("formatCaptures()", () => {
  const chain = { name: "any", isHttp: true };
  const plain = { address: "10.96.0.1", port: 80, others: chain, pods: undefined, isFiltered: false, isClosed: false };
  const [first, second] = [
    { address: "10.1.0.3", id: "a", chain },
    { address: "10.1.0.4", id: "b", chain: undefined },
  ];

  it("puts each capture in the sets of its family and kind", () => {
    const captures = [
      plain,
      plain,
      { ...plain, port: 81, others: undefined, pods: [first, second] },
      { ...plain, address: "fd00::1", isFiltered: true, isClosed: true },
    ];
    assert.deepEqual(formatCaptures(captures, captures).match(/(?<=add element inet gatewright ).*/g), [
      "services4 { 10.96.0.1 . 80 timeout 5m }",
      "clients4 { 10.1.0.3 . 10.96.0.1 . 81 timeout 5m }",
      "consumed4 { 10.96.0.1 . 81 timeout 5m }",
      "pods4 { 10.1.0.3, 10.1.0.4 }",
      "open4 { 10.96.0.1 . 80 timeout 5m, 10.96.0.1 . 81 timeout 5m }",
      "services6 { fd00::1 . 80 }",
      "filtered6 { fd00::1 . 80 }",
    ]);
  });

  it("holds a pod until all listeners with consumer routes know it", () => {
    const captures = [
      { ...plain, pods: [first, second] },
      { ...plain, port: 81, pods: [first, { ...second, id: "older" }] },
    ];
    assert.match(formatCaptures(captures, captures), /pods4 { 10.1.0.3 }/);
  });
});
