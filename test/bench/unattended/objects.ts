import { httpRoute } from "../../e2e/support/manifests.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";

export const httpFilter = (name: string, spec: object): string =>
  manifestText("HTTPFilter", { name, namespace: "team-a" }, { spec });

/** The route for the host `NAME.test`, with the HTTPFilter of that name. */
export function usingFilter(name: string): string {
  const filters = [filterRef(name)];
  return httpRoute(
    name,
    `${name}.test`,
    `  rules: ${JSON.stringify([{ filters, backendRefs: [{ name: "app", port: 80 }] }])}`,
  );
}
