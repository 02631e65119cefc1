// What happens in a run, as data. Every step is valid in every state, so a failed plan can be shortened.
import fc from "fast-check";
import { type Attachment, attachments, type extras } from "./objects.ts";
import { references } from "./references.ts";

const oneOfTwo = fc.constantFrom(0, 1);
const app = fc.constantFrom("a", "b", "c");
const by = fc.constantFrom(...(Object.keys(attachments) as Attachment[]));
const what = fc.constantFrom(...(Object.keys(references) as (keyof typeof references)[]));
const seconds = fc.constantFrom(1, 3, 8, 15, 40, 100);
const plural = fc.oneof(
  fc.constantFrom("httpfilters", "httproutes"),
  fc.constantFrom("services", "endpointslices", "secrets", "gateways", "configmaps", "pods", "*"),
);

export const step = <const Kind extends string, Fields>(
  kind: Kind,
  fields: { [Key in keyof Fields]: fc.Arbitrary<Fields[Key]> },
) => fc.record<Fields>(fields).map((drawn) => ({ kind, ...drawn }));

const edit = fc.oneof(
  { weight: 5, arbitrary: step("create or delete a guarded app", { app, by }) },
  { weight: 3, arbitrary: step("park an app, or guard and start it", { app, by }) },
  step("change a weight and a timeout", { app }),
  step("move a route to the guard of another label", { app }),
  step("relabel the Gateway", {}),
  { weight: 2, arbitrary: step("delete or recreate", { what }) },
  { weight: 2, arbitrary: step("misspell or correct", { what }) },
  step("break the listener's certificate", {}),
  step("edit settings", {
    what: fc.constantFrom("the class's MeshConfig", "the Gateway's MeshConfig"),
    thenDelete: fc.boolean(),
  }),
  step("replace a guard", { app, by }),
  step("create or delete an open app", {}),
  step("add or remove the open app's guard", { by }),
  step("move a pod", { app, pod: fc.integer({ min: 1, max: 200 }) }),
  step("store certificates that expire", { inSeconds: fc.constantFrom(10, 30, 3_600) }),
);

const anyFault = fc.oneof(
  step("delay watches", { replica: oneOfTwo, plural, seconds }),
  step("silence watches", { replica: oneOfTwo, plural }),
  step("break watches", { replica: oneOfTwo, plural, seconds }),
  step("restart the API server", { seconds }),
  step("restore etcd", { backSeconds: seconds, seconds: fc.constantFrom(1, 8), writes: fc.constantFrom(0, 0, 500) }),
  step("cut a replica off", { replica: oneOfTwo, from: fc.constantFrom("the API server", "everything"), seconds }),
  step("cut an Envoy off", { envoy: oneOfTwo, seconds }),
  step("pause a replica", { replica: oneOfTwo, seconds: fc.constantFrom(0.3, 3, 20) }),
  step("kill the leader", { seconds: fc.constantFrom(1, 8, 40) }),
  step("replace all replicas", { seconds: fc.constantFrom(0, 8) }),
  step("let a CRD prune a field", {}),
  step("replace an Envoy", { envoy: oneOfTwo }),
);

const fault = anyFault.map((drawn) => ({ ...drawn, isFault: true }));

const steps = fc.array(
  fc.record({
    /** The pause before the step. */
    afterMs: fc.constantFrom(0, 0, 5, 100, 1_000, 4_000, 12_000),
    step: fc.oneof({ weight: 2, arbitrary: edit }, { weight: 1, arbitrary: fault }),
  }),
  { minLength: 8, maxLength: 20, size: "max" },
);

/** What holds for a whole run. */
const setting = fc.record({
  sendsBookmarks: fc.boolean(),
  listsAreLateMs: fc.constantFrom(0, 0, 1_000),
  cutsIdleWatchesMs: fc.constantFrom(undefined, undefined, undefined, 35_000),
  extra: fc.oneof(
    { weight: 3, arbitrary: fc.constant<keyof typeof extras>("nothing") },
    fc.constantFrom<keyof typeof extras>("many namespaces", "many filters"),
    fc.constant<keyof typeof extras>("a script as a guard"),
  ),
});

type Drawn<Of> = Of extends fc.Arbitrary<infer Value> ? Value : never;
export type Edit = Drawn<typeof edit>;
export type Fault = Drawn<typeof fault>;
export type Plan = {
  readonly seed: number;
  readonly setting: Drawn<typeof setting>;
  readonly steps: Drawn<typeof steps>;
};

export const isFault = (drawn: Edit | Fault): drawn is Fault => "isFault" in drawn;

export const planOf = (seed: number): Plan => ({
  seed,
  ...(fc.sample(fc.record({ steps, setting }), { seed, numRuns: 1, unbiased: true })[0] as Omit<Plan, "seed">),
});
