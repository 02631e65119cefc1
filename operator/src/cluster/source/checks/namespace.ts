import { type Fields, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { type Fault, invalid } from "./fault.ts";
import { qualifiedNameFaults } from "./names.ts";

const standardFinalizer = "kubernetes";

/** The API server's checks of a Namespace beyond its schema. */
export const namespaceFaults = ({ spec }: Fields): readonly Fault[] =>
  listOf(fieldsOf(spec)["finalizers"]).flatMap((finalizer) => {
    const name = textOf(finalizer);
    const faults = qualifiedNameFaults(name);
    const isStandard = name === standardFinalizer || name.includes("/");
    return [
      ...faults,
      ...(isStandard || faults.length > 0
        ? []
        : ["name is neither a standard finalizer name nor is it fully qualified"]),
    ].map((fault) => invalid(["spec", "finalizers"], name, fault));
  });
