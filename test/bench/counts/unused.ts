// The instructions of a request whose rule has no filters, before and after other rules get some.
import { allowingClass, atPath, httpFilter, rules, typedFilter } from "../../e2e/support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { eventually } from "../../support/http-client.ts";
import { patience, startCountedGateway } from "./counted-gateway.ts";

const backendRefs = [{ name: "app", port: 80 }];
const names = ["cache", "transform", "answer"];
const stamping = { headersMutations: [{ append: { header: { key: "x-name", value: "%REQUEST_BODY(name)%" } } }] };

const filters = [
  typedFilter("cache", { cache: { defaultTTL: "1h" } }),
  httpFilter("transform", ["transform", "TransformConfig", { requestTransformation: stamping }]),
  typedFilter("answer", { directResponse: { status: 200, body: "answer" } }),
];

/** Both hosts have the same matches, with and without filters, so that finding the rule costs the same. */
function routes(hasFilters: boolean): string {
  const rulesOf = (isFiltered: boolean) =>
    rules(
      ...names.map((name) => ({ ...atPath(`/${name}`), filters: isFiltered ? [filterRef(name)] : [], backendRefs })),
      { backendRefs },
    );
  return joinDocuments(
    ...(hasFilters ? filters : []),
    httpRoute("a", "a.test", rulesOf(false)),
    httpRoute("b", "b.test", rulesOf(hasFilters)),
  );
}

/** A `commit` may lack the filters, so it is measured only without them. */
export async function benchUnused(commit?: string): Promise<number> {
  await using started = new AsyncDisposableStack();
  const allowed = commit === undefined ? ["envoy.filters.http.transform"] : [];
  const filesFor = (port: number, backendPort: number) => ({
    "gateway.yaml": joinDocuments(allowingClass(allowed), httpGateway(port), service("app", [{ port: backendPort }])),
    "routes.yaml": routes(false),
  });
  const { port, gateway, count } = await startCountedGateway(started, filesFor, commit);
  const target = { port, host: "b.test" };
  await eventually(target, "/", ({ status }) => status === 200, patience);
  console.log(`no rule has filters: ${await count("a.test")} instructions`);
  console.log(`the same (noise): ${await count("b.test")} instructions`);
  if (commit !== undefined) return 0;
  await gateway.write("routes.yaml", routes(true));
  await eventually(target, "/answer", ({ body }) => body === "answer", patience);
  console.log(`rules of another host have them: ${await count("a.test")} instructions`);
  console.log(`other rules of its host have them: ${await count("b.test")} instructions`);
  console.log(`a hit of the cache: ${await count("b.test", { path: "/cache" })} instructions`);
  return 0;
}
