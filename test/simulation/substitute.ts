// Must be loaded before the operator. The simulation runs the whole operator, and replaces only its clocks and sockets.
// To save time, runs also reuse the certificates that the operator has issued in earlier runs.
import { createRequire, registerHooks } from "node:module";
import { simulateTime } from "./time.ts";

/** For each module of the operator that opens sockets, the functions that `ports.ts` has in their place. */
const replaced = {
  "cluster/kubernetes/connect.ts": "connectToCluster",
  "operator/peer-view.ts": "isPeerViewCurrent",
  "core/telemetry/endpoints.ts": "serveHealth, serveMetrics",
  "serve/ads/grpc/server.ts": "createGrpcServer",
};

const ports = import.meta.resolve("./ports.ts");
const sources = new Map(
  Object.entries(replaced).map(([file, names]) => {
    const url = import.meta.resolve(`../../operator/src/${file}`);
    // The import fails if a function was renamed, which would otherwise leave the real sockets in place.
    const check = `import { ${names} } from "${url}?real";`;
    return [url, `${check} export * from "${url}?real"; export { ${names} } from "${ports}";`];
  }),
);

const authority = import.meta.resolve("../../operator/src/cluster/identity/authority.ts");
sources.set(
  authority,
  `export * from "${authority}?real";
  import * as real from "${authority}?real";
  import { reusing } from "${import.meta.resolve("./reusing.ts")}";
  export const [createAuthority, issueCertificate] = [real.createAuthority, real.issueCertificate].map(reusing);`,
);

registerHooks({
  load: (url, context, next) => {
    const source = sources.get(url);
    return source === undefined ? next(url, context) : { format: "module", source, shortCircuit: true };
  },
});
simulateTime();
// The metrics of the process observe V8 for good, which would keep every replica of every run in memory.
Object.assign(createRequire(import.meta.url)("prom-client"), { collectDefaultMetrics: () => undefined });
