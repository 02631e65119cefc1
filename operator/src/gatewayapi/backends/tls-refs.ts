// The CAs and client certificates that backends name in TLS settings of their own.
import type { Graph, Table } from "../../core/lib/index.ts";
import { type BackendKind, backendKinds, type Store, type StoredKinds } from "../../core/store/index.ts";
import type { TlsRefs } from "./kinds/definition.ts";
import { backendDefinitionOf } from "./kinds/list.ts";

/**
 * Indexes the references in backends' own TLS settings, with an index for each kind. Services are skipped: they have no
 * such settings, and there are many of them.
 */
export const indexTlsRefs = (
  graph: Graph,
  { objects }: Store,
  name: string,
  keysOf: (refs: TlsRefs, namespace: string) => readonly string[],
): readonly Table<ReadonlySet<string>>[] =>
  backendKinds
    .filter((kind) => kind !== "Service")
    .map((kind) =>
      graph.index<StoredKinds[BackendKind]>(`${name}Of${kind}`, objects[kind], (object) =>
        keysOf(backendDefinitionOf(kind).tlsRefsOf(object), object.metadata.namespace ?? ""),
      ),
    );
