import { X509Certificate } from "node:crypto";
import { certificatesIn, type Graph, type Table } from "../../core/lib/index.ts";
import type { Inputs } from "../inputs.ts";
import type { ClassView } from "../views.ts";

/** Returns the CAs in PEM that classes add for fetches. A table that calls this function follows their changes. */
export type FetchAuthorities = () => string;

export type FilterInputs = Inputs & { readonly fetchAuthorities?: FetchAuthorities };

/** An HTTPFilter belongs to no class, so the CAs of all classes count, as they do for the operator's own fetches. */
export function createFetchAuthorities(graph: Graph, classes: Table<ClassView>): FetchAuthorities {
  const statedBy = (view: ClassView | undefined) => view?.mesh?.spec?.modules?.fetch?.caCertificates ?? "";
  const joined = graph.map("fetchAuthorities", {
    from: graph.index("classesWithAuthorities", classes, (view) => (statedBy(view) === "" ? [] : ["all"])),
    // Envoy would reject the whole bundle for one certificate that it cannot parse.
    compute: (names) =>
      [...names]
        .toSorted()
        .flatMap((name) => certificatesIn(statedBy(classes.get(name))).filter(isReadable))
        .join(""),
  });
  return () => joined.get("all") ?? "";
}

function isReadable(pem: string): boolean {
  try {
    return new X509Certificate(pem).raw.length > 0;
  } catch {
    return false;
  }
}
