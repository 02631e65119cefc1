import assert from "node:assert/strict";
import type { JWTProvider } from "@gatewright/crd-types/config/v1";
import { manifest } from "../../../../test/support/manifest.ts";
import { validateFilter } from "./validate-filter.ts";

const fieldsWrongIn = (provider: Partial<JWTProvider>) =>
  validateFilter(
    manifest(
      "HTTPFilter",
      { name: "f", namespace: "a" },
      { spec: { jwt: { providers: [{ name: "p", issuer: "https://id.example.com", ...provider }] } } },
    ),
    () => ({ kind: "valid", config: { typeUrl: "", value: new Uint8Array() } }),
    [],
  ).problems.map(({ field }) => field?.replace("spec.jwt.providers[0].", ""));

describe("validateFilter(): where the keys of a provider come from", () => {
  const ref = { kind: "ConfigMap", name: "c", key: "k" } as const;
  const cases: readonly (readonly [Partial<JWTProvider>, ...string[]])[] = [
    [{}],
    [{ issuer: "name", keysURL: "https://id.example.com/keys?v=2" }],
    [{ issuer: "name" }, "issuer"],
    [{ issuer: "https://id.example.com?a" }, "issuer"],
    [{ keysURL: "https://user:password@id.example.com" }, "keysURL"],
    [{ keysFrom: ref, keysURL: "https://id.example.com" }, "keysURL"],
    [{ keysFrom: ref, maxKeyAge: "1h" }, "maxKeyAge"],
    [{ caFrom: ref, backendRef: { name: "id", port: 80 } }, "caFrom"],
    [{ refreshInterval: "999ms" }, "refreshInterval"],
    [{ refreshInterval: "24h" }, "refreshInterval"],
    [{ maxKeyAge: "5m" }, "maxKeyAge"],
  ];
  for (const [provider, ...fields] of cases)
    it(`${fields.length === 0 ? "accepts" : "rejects"} ${JSON.stringify(provider)}`, () =>
      assert.deepEqual(fieldsWrongIn(provider), fields));
});
