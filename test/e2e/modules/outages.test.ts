// What a real Envoy serves while the registry is down, a download is stuck, or the file of a module is lost.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { until } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { moduleExtension } from "../../support/module-manifests.ts";
import { buildModule } from "../../support/native-module.ts";
import { toBackend, useDeliveryRig } from "../support/delivery-rig.ts";
import { httpGateway, httpRoute } from "../support/manifests.ts";

for (const delivery of ["Mirror", "Agent"] as const)
  describe(`Outages of modules with delivery ${delivery}`, function () {
    this.timeout(90_000);
    const rig = useDeliveryRig(delivery);
    const {
      hasAgent,
      greets,
      denies,
      reports,
      use,
      greetingBesideScript,
      reset,
      startBackend,
      startProxy,
      restartProxy,
      push,
      pushForBoth,
    } = rig;

    it("denies requests while the download of a new guard is stuck, and does not say Programmed", async () => {
      const stuck = await push("never");
      if (hasAgent) {
        // Only the operator keeps the file.
        await use(stuck);
        await greets("never");
        await reset();
        await rm(join(rig.folder, "pod/modules", `${stuck.sha256}.so`));
      }
      rig.operator.withheld.add(stuck.sha256);
      if (hasAgent) await rig.registry.stop();
      try {
        const guard = moduleExtension(stuck);
        await rig.operator.apply({ ...guard, spec: { ...guard.spec, phase: "AUTHZ" } });
        const isProgrammed = () => rig.operator.status().includes("Programmed=True");
        await eventually(rig.target, "/", ({ status }) => status === 403 || isProgrammed(), { withinMs: 30_000 });
        await reports(/Programmed=False (FetchFailed|NotFound).*traffic is denied/);
      } finally {
        rig.operator.withheld.clear();
        if (hasAgent) await rig.registry.start();
      }
    });

    it("updates routes, endpoints and certificates while the registry is down, and loads the module when it is back", async () => {
      const module = await push("late");
      await rig.registry.stop();
      try {
        const port = await freePort();
        const listener = `\n  - {name: tls, port: ${port}, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}`;
        for (const host of ["before.example", "failed.example", "pending.example"]) {
          if (host === "pending.example") await use({ ...module, failStrategy: "FAIL_OPEN" });
          if (host === "failed.example") {
            await use({ ...module, url: `file://${rig.folder}/none.so`, failStrategy: "FAIL_OPEN" });
            await reports(/NotFound/);
          }
          const { certificate, privateKey } = makeCertificate({ dnsNames: [host] });
          const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
          const secret = {
            apiVersion: "v1",
            kind: "Secret",
            type: "kubernetes.io/tls",
            metadata: { name: "tls", namespace: "team-a" },
            data,
          };
          await rig.operator.apply(
            secret,
            httpGateway(rig.target.port) + listener,
            httpRoute("new", host, toBackend),
            await startBackend(host),
          );
          await eventually(
            { port, host, tls: { ca: certificate } },
            "/",
            ({ headers }) => headers["x-backend"] === host,
          );
        }
      } finally {
        await rig.registry.start();
      }
      await greets("late");
    });

    it("restarts from the cache while the registry is down, and keeps the old code until the new one arrives", async () => {
      const next = await push("next");
      await use(await push("cached"));
      await greets("cached");
      await rig.registry.stop();
      try {
        await restartProxy();
        await greets("cached");
        await use(next);
        assert.equal((await send(rig.target, "/")).headers["x-greeting"], "cached");
      } finally {
        await rig.registry.start();
      }
      await greets("next");
    });

    it("fetches a module again if its cached file was replaced", async () => {
      const module = await push("true");
      await use(module);
      await greets("true");
      await rig.proxy.stop();
      const forged = await buildModule("http", { GREETING: "forged" });
      await writeFile(join(rig.folder, hasAgent ? "pod/modules" : "cache", `${module.sha256}.so`), forged.bytes);
      rig.proxy = await startProxy();
      assert.equal((await eventually(rig.target, "/", ({ status }) => status === 200)).headers["x-greeting"], "true");
    });

    it("gives a new pod the operator's copy while the registry is down", async () => {
      await use(await push("copied"));
      await greets("copied");
      await Promise.all([rig.registry.stop(), rig.proxy.stop()]);
      try {
        await rm(join(rig.folder, "pod"), { recursive: true });
        rig.proxy = await startProxy();
        const { status, headers } = await eventually(rig.target, "/", () => true, { withinMs: 30_000 });
        assert.deepEqual([status, headers["x-greeting"]], [200, "copied"]);
        assert.match(rig.operator.status(), /Programmed=True/);
      } finally {
        await rig.registry.start();
      }
    });

    if (hasAgent)
      it("keeps old code, or denies requests in a new Envoy, while neither the registry nor the operator gives it the file", async () => {
        const { module: cold, amdHash: sha256 } = await pushForBoth("cold");
        const warm = await pushForBoth("warm");
        await use(cold);
        await greets("cold");
        await use(warm.module);
        await greets("warm");
        await reports(/Programmed=True/);
        // The agent fetches replaced builds too, and must have finished.
        await until(() => existsSync(join(rig.folder, `pod/modules/${sha256}.so`)), 30_000);
        rig.operator.failing.add(sha256).add(warm.amdHash);
        await rig.registry.stop();
        try {
          await rm(join(rig.folder, "pod/modules"), { recursive: true, maxRetries: 5 });
          await use(cold);
          await reports(/Programmed=False FetchFailed.*previous code keeps running/);
          await greets("warm");
          // The stuck update must not hold back a new extension in its stage.
          assert.equal(await greetingBesideScript(), "warm");
          await rig.operator.removeExtension("script");
          await restartProxy();
          await denies();
          await reports(/Programmed=False FetchFailed.*traffic is denied/);
        } finally {
          await rig.registry.start();
          rig.operator.failing.clear();
        }
        await greets("cold");
        await reports(/Programmed=True/);
      });

    if (hasAgent)
      it("keeps running code whose file is deleted and cannot be fetched, through an edit of its stage", async () => {
        const { module, amdHash } = await pushForBoth("loaded");
        await use(module);
        await greets("loaded");
        rig.operator.failing.add(amdHash);
        await rig.registry.stop();
        try {
          await rm(join(rig.folder, "pod/modules"), { recursive: true, maxRetries: 5 });
          assert.equal(await greetingBesideScript(), "loaded");
          await reports(/Programmed=False FetchFailed.*previous code keeps running/);
          await greets("loaded");
          await rig.operator.removeExtension("script");
        } finally {
          await rig.registry.start();
          rig.operator.failing.clear();
        }
      });
  });
