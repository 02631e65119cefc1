// The Gateways in front of an application. They come from the files of the examples.
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { fieldAt, listOf } from "../../operator/src/core/lib/index.ts";
import { mergePatch } from "../../operator/src/core/kubernetes-facts/index.ts";
import { service } from "../e2e/support/manifests.ts";
import type { Standalone } from "../e2e/support/standalone.ts";
import { asYaml } from "../support/backend-objects.ts";
import { freePort } from "../support/free-port.ts";
import { parseDocuments } from "../support/golden.ts";
import { eventually } from "../support/http-client.ts";
import { manifest } from "../support/manifest.ts";
import { authorization } from "./application.ts";

const objectsOf = (files: string) =>
  globSync(path.join(import.meta.dirname, "../../examples", files)).flatMap((file) =>
    parseDocuments(readFileSync(file, "utf8")),
  );

export const certificate = String(fieldAt(objectsOf("production/certificate.yaml")[0], "stringData", "tls.crt"));

export type GatewayOptions = {
  readonly example: "hello" | "production";
  readonly backendPort: number;
  /** A patch for an object that the example lacks is a further HTTPFilter. */
  readonly patches: Readonly<Record<string, object>>;
};

export type Gateway = {
  readonly origin: string;
  /** Changes the route and its filters, and waits until Envoy serves them. */
  readonly edit: () => Promise<void>;
  readonly close: () => Promise<void>;
};

export async function openGateway(
  standalone: Standalone,
  namespace: string,
  { example, backendPort, patches }: GatewayOptions,
): Promise<Gateway> {
  const [http, https] = [await freePort(), await freePort()];
  const target = example === "hello" ? { port: http } : { port: https, tls: { ca: certificate } };
  const stated = [...parseDocuments(service("app", [{ port: backendPort }])), ...objectsOf(`${example}/*.yaml`)];
  const objects = new Map(
    stated.map((each) => [[fieldAt(each, "kind"), fieldAt(each, "metadata", "name")].join("/"), each]),
  );
  const listIn = (key: string, field: string) => listOf(fieldAt(objects.get(key), "spec", field));
  const patch = (key: string, spec: object) => {
    const added = manifest("HTTPFilter", { name: path.basename(key) });
    objects.set(key, mergePatch(objects.get(key) ?? added, { spec }));
  };
  for (const [key, spec] of Object.entries(patches)) patch(key, spec);
  patch("Gateway/web", {
    listeners: listIn("Gateway/web", "listeners").map((each, at) => mergePatch(each, { port: [http, https][at] })),
  });
  const rules = listIn("HTTPRoute/app", "rules");
  let edits = 0;

  async function apply(): Promise<void> {
    // This rule shows which edit Envoy has.
    const hostname = `edit-${edits}.test`;
    const probe = {
      matches: [{ path: { value: "/which-edit" } }],
      filters: [{ type: "RequestRedirect", requestRedirect: { hostname } }],
    };
    patch("HTTPRoute/app", { rules: [...rules, probe] });
    await standalone.write(
      `${namespace}.yaml`,
      asYaml([...objects.values()].map((each) => mergePatch(each, { metadata: { namespace } }) as object)),
    );
    await eventually(
      { ...target, host: "localhost" },
      "/which-edit",
      ({ headers }) => String(headers["location"]).includes(hostname),
      { headers: { authorization } },
    );
  }

  await apply();
  return {
    origin: `${target.tls ? "https" : "http"}://localhost:${target.port}`,
    edit: () => {
      edits++;
      patch("HTTPFilter/gzip", { compression: { minSize: 256 + (edits % 2) } });
      patch("HTTPFilter/login", { basicAuth: { forwardUserHeader: `x-user-${edits}` } });
      return apply();
    },
    close: () => standalone.remove(`${namespace}.yaml`),
  };
}
