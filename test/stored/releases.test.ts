// What each release has stored opens whole. A file in `releases` has the objects of one, and says how they were made.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { parseTrust } from "../../operator/src/cluster/identity/index.ts";
import type { RawObject } from "../../operator/src/cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../../operator/src/cluster/kubernetes/testing/index.ts";
import { readClusterObject } from "../../operator/src/cluster/source/kubernetes/index.ts";
import { decodeLastKnownGood, encodeLastKnownGood, splitCopyName } from "../../operator/src/operator/memory/copies.ts";
import { createModuleRecords } from "../../operator/src/operator/module-records.ts";
import { fieldOf, fieldsOf, silentLogger } from "../../operator/src/core/lib/index.ts";
import { type Change, isStoredKind } from "../../operator/src/core/store/index.ts";
import { parseSavedProvider } from "../../operator/src/providers/documents.ts";
import { type ConfigMapData, joinText, readSettingsCopy, savedNamePrefix } from "../../operator/src/stored/index.ts";

const folder = path.join(import.meta.dirname, "releases");
const controllerName = "gatewright.dev/gateway-controller";

type Stored = RawObject & { readonly kind: string; readonly spec?: object; readonly data?: ConfigMapData };

/** As the operator's watch passes it on. */
function read(object: Stored): Change {
  const result = isStoredKind(object.kind) ? readClusterObject(object.kind, object) : undefined;
  return result?.kind === "change" ? result.change : assert.fail(JSON.stringify(result));
}

const dataOf = (object: Stored): ConfigMapData => ({ ...(fieldOf(read(object).object, "data") as ConfigMapData) });
const jsonOf = (data: ConfigMapData = {}) => JSON.parse(joinText(data));

function assertCopyOpens(topic: Parameters<typeof decodeLastKnownGood>[0], object: Stored): void {
  const entry = decodeLastKnownGood(topic, dataOf(object)) ?? assert.fail(`${object.metadata.name} is unreadable`);
  assert.equal(savedNamePrefix(topic, controllerName) + splitCopyName(entry).id, object.metadata.name);
  if (entry.kind === "Secret") {
    const again = encodeLastKnownGood({ ...entry, certificate: { ...entry.certificate, fault: "broken" } });
    return assert.deepEqual(again, object.data);
  }
  const { owner: { defaults: _, ...owner } = {}, spec } = jsonOf(object.data);
  assert.partialDeepStrictEqual(jsonOf(encodeLastKnownGood(entry)), { spec, ...(topic === "settings" && { owner }) });
  assert.equal(fieldOf("change" in entry ? entry.change.object : entry.config, "unread"), undefined);
}

function restoreModules(objects: readonly Stored[]) {
  const restored = { hashes: {}, trials: {} };
  const { observe } = createModuleRecords({
    api: createFakeApiServer(),
    namespace: "gatewright-system",
    controllerName,
    logger: silentLogger,
    clock: createManualTime(),
    isLeader: () => false,
    isServing: () => false,
    modules: {
      records: () => new Map(),
      restore: (hashes) => void (restored.hashes = Object.fromEntries(hashes)),
      trials: { records: () => new Map(), restore: (trials) => void (restored.trials = Object.fromEntries(trials)) },
    },
  });
  observe(objects.map(read));
  return restored;
}

for (const file of readdirSync(folder))
  describe(`what ${file} has stored`, () => {
    const objects: readonly Stored[] = parse(readFileSync(path.join(folder, file), "utf8"));
    const named = (topic: string) =>
      objects.filter(({ metadata, data }) => data && metadata.name.startsWith(`gatewright-${topic}`));

    it("opens: its objects, with every field", () => {
      for (const object of objects.filter(({ spec }) => spec)) {
        const { unread, spec } = fieldsOf(read(object).object);
        assert.deepEqual(unread, undefined, `${object.metadata.name}: ${JSON.stringify(unread)}`);
        assert.partialDeepStrictEqual(spec, object.spec);
      }
    });

    it("opens: the CA, and the keys of providers", () => {
      assert.deepEqual(
        named("ca").map((each) => parseTrust(dataOf(each)).kind),
        ["usable"],
      );
      for (const each of named("keys")) {
        const withKeys = ({ provider, atMs }: ReturnType<typeof jsonOf>) => ({
          ...provider,
          keys: JSON.parse(provider.keys),
          atMs,
        });
        assert.deepEqual(withKeys(parseSavedProvider(joinText(dataOf(each)))), withKeys(jsonOf(each.data)));
      }
    });

    it("opens: settings, with whether they had the defaults, certificates, guards and specs", () => {
      for (const topic of ["settings", "certificates", "guards", "specs"] as const)
        for (const each of named(topic)) assertCopyOpens(topic, each);
      for (const { data = {} } of named("settings"))
        assert.equal(readSettingsCopy(data)?.hadDefaults, jsonOf(data).owner.defaults !== undefined);
    });

    it("opens: the hashes of modules, and their trials", () => {
      const entries = named("modules").flatMap(({ data = {} }) => Object.entries(data));
      const parsed = entries.map(([name, text]) => [name, JSON.parse(text)] as const);
      const isTrial = (name: string) => /^(trials-)?0$/.test(name);
      const { hashes, trials } = restoreModules(named("modules"));
      assert.deepEqual(hashes, Object.fromEntries(parsed.filter(([name]) => !isTrial(name))));
      for (const [, record] of parsed.filter(([name]) => isTrial(name))) assert.partialDeepStrictEqual(trials, record);
    });
  });
