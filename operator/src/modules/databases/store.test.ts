import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { startHttpServer } from "../../../../test/support/http-server.ts";
import { pushImage } from "../../../../test/support/push-image.ts";
import { startRegistry } from "../../../../test/support/registry.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { Sensitive, silentLogger } from "../../core/lib/index.ts";
import { createDatabaseStore, type WantedDatabase, type DatabaseState, type RunningDatabaseStore } from "./store.ts";
import { countryDatabase } from "./testing/index.ts";

describe("createDatabaseStore()", () => {
  const database = countryDatabase({ "192.0.2.0/24": "DE" });
  const name = { className: "public", kind: "country" } as const;
  let folder: string;
  let store: RunningDatabaseStore;
  const open = () => createDatabaseStore({ logger: silentLogger, cacheFolder: folder, allowsLoopback: true });
  const served = () => readFile(store.find("team-a/gw", "country")?.path ?? "");

  beforeEach(async () => {
    folder = temporaryFolder("databases");
    store = open();
  });
  afterEach(() => store.close());

  const outcome = (source: WantedDatabase["source"], isFinal: (state: DatabaseState) => boolean = () => true) =>
    new Promise<DatabaseState>((resolve) => {
      store.onChange(() => {
        if (isFinal(store.state(name))) resolve(store.state(name));
      });
      store.want([{ ...name, gateways: ["team-a/gw"], source }]);
    });

  it("takes the database out of a private image, for the Gateways of its class", async () => {
    const registry = await startRegistry();
    try {
      await pushImage(registry, "geo", "1", { layers: [{ files: { LICENSE: "", "data/countries.mmdb": database } }] });
      const access = {
        pullSecret: new Sensitive(registry.dockerConfig),
        fetch: { caCertificates: registry.authority },
      };
      const { failure } = await outcome({ url: `${registry.host}/geo:1`, refreshMs: 3_600_000, ...access });
      assert.equal(failure, undefined);
      assert.deepEqual(await served(), database);
      assert.equal(store.find("team-b/gw", "country"), undefined);
    } finally {
      await registry.remove();
    }
  });

  it("starts with its cache while the source is broken, and keeps the database if its Secret goes", async () => {
    let body = database;
    const server = await startHttpServer((_, response) => response.end(body));
    try {
      const source = { url: `http://127.0.0.1:${server.port}/countries.mmdb`, refreshMs: 3_600_000 };
      const { sha256 } = await outcome(source);
      await store.close();
      [store, body] = [open(), database.subarray(0, 100)];
      const failure = "it is not a valid MaxMind database: it has no metadata at its end";
      assert.deepEqual(await outcome(source, (state) => state.failure !== undefined), { sha256, failure });
      assert.deepEqual(await outcome("no Secret"), { sha256, failure: "no Secret" });
      assert.deepEqual(await served(), database);
    } finally {
      server.close();
    }
  });

  it("downloads each version once, whether it is good or refused", async () => {
    let [body, etag] = [database.subarray(0, 100), '"1"'];
    const methods: string[] = [];
    const server = await startHttpServer(({ method = "" }, response) => {
      methods.push(method);
      response.writeHead(200, { etag }).end(body);
    });
    const afterThreeChecks = () => {
      methods.length = 0;
      const source = { url: `http://127.0.0.1:${server.port}/countries.mmdb`, refreshMs: 1 };
      return outcome(source, () => methods.slice(-3).join() === "HEAD,HEAD,HEAD");
    };
    const downloads = () => methods.filter((each) => each === "GET").length;
    try {
      assert.match((await afterThreeChecks()).failure ?? "", /not a valid MaxMind database/);
      assert.equal(downloads(), 1);
      [body, etag] = [database, '"2"'];
      assert.equal((await afterThreeChecks()).failure, undefined);
      assert.equal(downloads(), 1);
      assert.deepEqual(await served(), database);
    } finally {
      server.close();
    }
  });
});
