// Builds the objects that tests apply.
import type { Manifest } from "./translation.ts";

type Metadata = {
  readonly namespace?: string;
  readonly creationTimestamp?: string;
  readonly labels?: object;
};

/** An object of the namespace team-a, unless `metadata` names another. `rest` holds its other fields, such as `spec`. */
export const manifest = (
  apiVersion: string,
  kind: string,
  name: string,
  rest: object,
  metadata: Metadata = {},
): Manifest => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "team-a", ...metadata },
  ...rest,
});

/** The same object as a document of a YAML file. */
export const manifestText = (...parts: Parameters<typeof manifest>): string => JSON.stringify(manifest(...parts));

/** An object without a namespace, which kubectl's `--namespace` supplies. */
export const bareManifest = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec,
});
