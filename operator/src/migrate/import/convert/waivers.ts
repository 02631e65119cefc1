// nginx and Envoy Gateway serve some requests that our protections would refuse or change. An import keeps a set-up
// working as it did, so it writes the acknowledgement for each such protection, and says so in its report.
import { acknowledgeAnnotation } from "@gatewright/crd-types/internal";
import { fieldAt, type Fields, fieldsOf, textOf } from "../../../core/lib/index.ts";
import { type CheckOptions, closedBypassesOf, translateInputs } from "../../../inspect/check/index.ts";
import type { ImportNotes, NoteSubject } from "../report/notes.ts";
import { acknowledging, type ImportOutput } from "./output.ts";

/** What stays possible with each acknowledgement. */
const effects = {
  "any-audience": "tokens for other applications pass; list the audiences instead",
  "forged-identity": "a client can send the headers that name the user by itself, on other rules to the same backend",
  "forwarded-credential": "other namespaces get the credential",
  "guarded-rewrite": "a rewrite reaches the paths of another rule without its guard",
  "hidden-rule": "a regex or a match of a header takes some requests without the guard of one of its rules",
  "limit-fails-open": "nothing limits password guessing while the rate limit service is down",
  "literal-path": "a * or :name in the path of a guarded rule is literal text, and guards no other path",
  "literal-star": "a * in a denied value is literal text",
  "lost-listener-guard": "the guards of its listeners do not hold for the hosts of other namespaces' ListenerSets",
  "open-at-listener": "at some listeners, a client can send the header that names the user and selects a rule",
  "open-over-http": "it is served over plain HTTP without the guard that it has over HTTPS",
  "plain-password": "clients must log in over plain HTTP before they are redirected to HTTPS",
  "proxy-address": "a trusted proxy that names no client passes by its own address",
  "public-issuer": "every account of the issuer, where anybody can register, may log in",
  "raw-path": "other spellings of a denied path pass",
  "rewritten-path": "the policy does not judge rewritten paths",
  "unseen-rewrite": "the guard is not asked about rewritten paths",
  "unverified-header": "backends get the names in client certificates that nobody has verified",
};

export type Waiver = { readonly kind: string; readonly key: string; readonly name: keyof typeof effects };

function withWaivers(object: Fields, waivers: readonly Waiver[]): Fields {
  const metadata = fieldsOf(object["metadata"]);
  const key = `${textOf(metadata["namespace"]) || "default"}/${textOf(metadata["name"])}`;
  const names = waivers.flatMap((each) => (each.kind === object["kind"] && each.key === key ? each.name : []));
  if (names.length === 0) return object;
  const annotations = { ...fieldsOf(fieldAt(metadata, "annotations")), ...acknowledging(object, names) };
  return { ...object, metadata: { ...metadata, annotations } };
}

/**
 * Translates converted objects until they need no further waiver. One can call for another: a rule that no longer
 * passes a login loses the client's `x-user`. `changes` are what no acknowledgement prevents.
 */
export function findWaivers(objects: readonly Fields[], options: CheckOptions) {
  const found = new Map<string, Waiver>();
  for (;;) {
    const waivers = [...found.values()];
    const values = objects.map((each) => withWaivers(each, waivers));
    const { translated } = translateInputs([{ name: "imported", values }], options);
    const closed = closedBypassesOf(translated);
    for (const waiver of closed.flatMap((each) => each.waiver ?? [])) found.set(JSON.stringify(waiver), waiver);
    if (found.size === waivers.length)
      return { waivers, changes: closed.filter(({ waiver }) => waiver === undefined), translated };
  }
}

export function waive(
  { output, notes }: { readonly output: ImportOutput; readonly notes: ImportNotes },
  { kind, key, name }: Waiver,
  subject: NoteSubject,
): void {
  output.acknowledge(kind, key, name);
  notes.waive(
    subject,
    `${kind} ${key} gets the annotation ${acknowledgeAnnotation}: ${name}, so that as before, ${effects[name]}`,
  );
}

/** For a route that the import does not write. */
export const describeMissingWaiver = ({ name }: Waiver): string =>
  `give it the annotation ${acknowledgeAnnotation}: ${name} yourself, if you want that as before, ${effects[name]}`;
