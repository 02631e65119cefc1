// Finds which filters depend on the dynamic metadata or filter state that others write. A guard, such as `rbac`, must
// run after the writer: otherwise a policy that denies by that entry would admit everybody.
import type { FilterList, RequestFilter } from "../../core/ir/index.ts";
import {
  claimKeysOf,
  claimsNamespace,
  type MetadataEntry,
  metadataCopiedBy,
  metadataReadBy,
  setsMetadata,
  traitsOf,
} from "../../filters/index.ts";

/** The entries that `guard` checks, and that none of the `earlier` filters writes. */
export const missingMetadata = (guard: RequestFilter, earlier: FilterList): readonly MetadataEntry[] =>
  metadataReadBy(guard).filter((entry) => !earlier.some((each) => setsMetadata(each, entry)));

/** An entry that `guard` would lack if it ran after the `earlier` filters, but before `writer`. */
export const metadataDependencyOn = (guard: RequestFilter, writer: RequestFilter, earlier: FilterList) =>
  missingMetadata(guard, earlier).find((entry) => setsMetadata(writer, entry));

/** The entries that `reader` copies into the request, and that `writer` writes. Claims are among them. */
export const metadataCopiedFrom = (writer: RequestFilter, reader: RequestFilter): readonly MetadataEntry[] =>
  metadataCopiedBy(reader).filter((entry) =>
    entry.namespace === claimsNamespace && traitsOf(writer).provides === "claims"
      ? claimKeysOf(writer).includes(entry.key)
      : setsMetadata(writer, entry),
  );
