import assert from "node:assert/strict";
import { parseArguments } from "./arguments.ts";

describe("the arguments of npm run deploy", () => {
  const outcome = (line: string) => {
    const command = parseArguments(line.split(" ").filter(Boolean));
    return command.kind === "deploy" ? command.repository : command.kind === "wrong" ? command.message : "";
  };

  it("name the repository below the registry", () => {
    for (const registry of ["localhost", "kind:5000", "127.0.0.1:5000/a", "registry.example/a/b-c", "[::1]:5000"])
      assert.equal(outcome(`--registry ${registry}/`), `${registry}/gatewright/operator`);
  });

  it("name a repository of two parts on Docker Hub, or any whole repository", () => {
    assert.equal(outcome("--registry docker.io/ann"), "docker.io/ann/gatewright-operator");
    assert.equal(outcome("--repository registry.example/edge"), "registry.example/edge");
    for (const name of ["registry.example", "ann/edge", "registry.example/edge:1"])
      assert.match(outcome(`--repository ${name}`), /write a host and a lower-case path/);
    assert.match(outcome("--repository localhost/a --registry localhost"), /either --registry or --repository/);
  });

  it("make only one registry insecure", () => {
    const hostOf = (...args: readonly string[]) => {
      const command = parseArguments(["--insecure", ...args]);
      return command.kind === "deploy" && command.insecureHost;
    };
    assert.equal(hostOf("--registry=own.test/team", "--base=public.test/cc"), "own.test");
    assert.equal(hostOf("--repository=own.test/edge", "--base=public.test/cc"), "own.test");
    assert.equal(hostOf("--load=kind", "--base=own.test:5000/cc"), "own.test:5000");
    assert.equal(hostOf("--load=kind"), undefined);
  });

  it("choose the experimental channel for an overlay", () => {
    const command = parseArguments(["--load=kind", "--overlay=cluster-trust-bundle-ref"]);
    const installation = { channel: "experimental", overlay: "cluster-trust-bundle-ref" };
    assert.partialDeepStrictEqual(command, { installation });
    assert.match(outcome("--load kind --overlay other"), /must be cluster-trust-bundle-ref/);
    assert.match(outcome("--load kind --overlay cluster-trust-bundle-ref --channel standard"), /leave out --channel/);
    assert.match(outcome("--registry localhost --push-only --overlay cluster-trust-bundle-ref"), /has no effect/);
  });

  it("are rejected if they would push elsewhere or have no effect", () => {
    assert.match(outcome(""), /--registry is required/);
    for (const registry of ["team", "https://registry.example", "registry.example/Team", "registry.example/a:1"])
      assert.match(outcome(`--registry ${registry}`), /write a host/);
    assert.match(outcome("--load docker"), /kind, k3d or minikube/);
    assert.match(outcome("--load kind --registry localhost"), /either --registry or --load/);
    assert.match(outcome("--load kind --push-only"), /--load has no effect/);
    assert.match(outcome("--load kind --base a --mirror http://b.test"), /either --base or --mirror/);
    assert.match(outcome("--registry localhost --channel none"), /standard or experimental/);
    assert.match(outcome("--registry localhost --push-only --values a"), /--values has no effect/);
  });
});
