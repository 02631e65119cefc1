// The Secrets that only the developer can supply, such as API keys. A made-up value would fit no client.
import { textOf } from "../../core/lib/index.ts";
import { keyOf, type Manifests } from "./manifests.ts";

/** Entries of Secrets, by `name` or `namespace/name`. */
export type Secrets = Readonly<Record<string, Readonly<Record<string, string>>>>;

export const secretAdvice = (entry: string): string =>
  `; give it with --secret ${entry}=VALUE, or with the option \`secrets\` of startGateway`;

/** A Secret without a namespace is put into each namespace of the app. */
export function addSecrets({ objects, putSecret }: Manifests, secrets: Secrets): void {
  const namespaces = [...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))];
  for (const [name, entries] of Object.entries(secrets))
    for (const key of name.includes("/") ? [name] : namespaces.map((namespace) => `${namespace}/${name}`))
      putSecret(key, entries);
}

/** Call it before `addSecrets`. Many kinds can name a Secret, so any field with its name counts as a use. */
export function unusedSecretsOf({ objects }: Manifests, secrets: Secrets): readonly string[] {
  const texts = objects.map((object) => JSON.stringify(object));
  const isNamed = (key: string) => texts.some((text) => key.split("/").every((part) => text.includes(`:"${part}"`)));
  return Object.keys(secrets)
    .filter((key) => !isNamed(key))
    .map((key) => `the Secret ${key} has no effect: nothing in the app names it`);
}

export function missingSecretsOf({ references, all }: Manifests): readonly string[] {
  const present = new Set(all("Secret").map(keyOf));
  return references()
    .filter(({ to }) => to.kind === "Secret" && !present.has(to.key))
    .map(
      ({ from, to, fields }) =>
        `${from.kind} ${from.key} needs the Secret ${to.key}${secretAdvice(`${to.key}/${textOf(fields["key"]) || "KEY"}`)}`,
    );
}
