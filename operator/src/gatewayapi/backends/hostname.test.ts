import assert from "node:assert/strict";
import { hostnameProblem } from "./hostname.ts";

const clusterNames = {
  domain: "k8s.example.org",
  hasService: (key: string) => ["other/db", "dev/web"].includes(key),
};
const problemOf = (name: string) => hostnameProblem(name, clusterNames);

describe("hostnameProblem()", () => {
  for (const name of [
    "api.example.com",
    "API.Example.com.",
    "_sip.example.com",
    "db.another",
    "www.web.dev.example",
    "notcluster.local",
    "svc.example.com",
    "127.0.0.1.nip.example",
    "host.docker.internal",
    "0xdeadbeef.example",
  ])
    it(`lets a route lead to ${name}`, () => assert.equal(problemOf(name), undefined));

  const refused: Readonly<Record<string, readonly string[]>> = {
    "in-cluster name": [
      "db.other.svc.cluster.local",
      "DB.Other.SVC.Cluster.Local.",
      "cluster.local",
      "db.other.svc.k8s.example.org",
      "10-0-0-1.other.pod.k8s.example.org.",
      "db.other.svc.clusterset.local",
      "db.other.svc",
      "db.other.svc.",
      "10-0-0-1.other.pod",
      "db.other",
      "DB.OTHER.",
      "db-0.db.other",
    ],
    "short name": ["db", "db.", "kubernetes", "ip6-loopback", "instance-data"],
    "proxy itself": [
      "localhost",
      "LocalHost.",
      "a.localhost",
      "localhost.localdomain",
      "localhost6.localdomain6.localhost",
    ],
    "IP address": [
      "127.0.0.1",
      "127.0.0.1.",
      "127.1",
      "2130706433",
      "0x7f000001",
      "0x7F.0.0.1",
      "0177.0.0.1",
      "017700000001",
      "0x",
      "10.0.0.1",
      "169.254.169.254",
      "2852039166",
      "::1",
      "[::1]",
      "::ffff:127.0.0.1",
      "fe80::1%eth0",
      "fd00:ec2::254",
    ],
    "metadata server": ["metadata.google.internal", "Metadata.Google.Internal.", "metadata.goog"],
    "not a DNS name": ["", "not a name", "a..b", "-a.b", "a.b..", "a/b.example", "ⓔxample.com", `${"a".repeat(254)}.b`],
  };
  for (const [why, names] of Object.entries(refused))
    for (const name of names)
      it(`refuses ${JSON.stringify(name.slice(0, 40))}`, () =>
        assert.match(problemOf(name)?.message ?? "it is taken", new RegExp(why)));
});
