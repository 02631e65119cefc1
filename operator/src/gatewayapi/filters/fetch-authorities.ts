// Collects the extra CA certificates that classes trust for outbound HTTPS, from `modules.fetch.caCertificates`.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { type Graph, splitCertificates, type Table } from "../../core/lib/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import { unloadableCaMessages } from "../trust/index.ts";
import type { ClassView } from "../views.ts";

/** Returns the CAs in PEM. A table that calls this function follows their changes. */
export type FetchAuthorities = () => string;

export type FilterInputs = TranslationInputs & { readonly fetchAuthorities?: FetchAuthorities };

/**
 * An HTTPFilter belongs to no class, so the CAs of all classes are trusted, as they are for the operator's own fetches.
 */
export function createFetchAuthorities(graph: Graph, classes: Table<ClassView>): FetchAuthorities {
  const caBundleOf = (view: ClassView | undefined) => view?.mesh?.spec?.modules?.fetch?.caCertificates ?? "";
  const joined = graph.map("fetchAuthorities", {
    from: graph.index("classesWithAuthorities", classes, (view) => (caBundleOf(view) === "" ? [] : ["all"])),
    compute: (names) =>
      [...names]
        .toSorted()
        .flatMap((name) => splitCertificates(caBundleOf(classes.get(name))))
        .join(""),
  });
  return () => joined.get("all") ?? "";
}

/** Warns of the CAs that a MeshConfig adds for fetches, but that Envoy cannot load. */
export const fetchCaWarnings = ({ spec }: MeshConfig): readonly Problem[] =>
  unloadableCaMessages(spec?.modules?.fetch?.caCertificates ?? "").map((message) => ({
    reason: "certificate",
    field: "spec.modules.fetch.caCertificates",
    message,
  }));
