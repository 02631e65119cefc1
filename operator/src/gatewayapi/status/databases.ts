import {
  HTTPFilterConditionDatabasesFresh,
  HTTPFilterReasonDatabaseUnavailable,
  HTTPFilterReasonFetched,
  HTTPFilterReasonFetchFailed,
} from "@gatewright/crd-types/config/v1";
import type { DatabaseKind } from "../../core/envoy-facts/index.ts";
import type { Table } from "../../core/lib/index.ts";
import { databaseKey } from "../../modules/index.ts";
import { falseCondition, trueCondition } from "../conditions.ts";
import { databaseField, geoIpDatabasesOf } from "../databases.ts";
import type { TranslationInputs } from "../inputs.ts";
import { describeClass } from "../messages.ts";
import { joinProblems, type Problem } from "../problem.ts";
import type { ClassView, DesiredCondition } from "../views.ts";

/**
 * The condition `DatabasesFresh`: whether the last fetch of these GeoIP databases succeeded, in each of these classes
 * that names one. Empty if nothing is fetched.
 */
export function databaseConditions(
  kinds: readonly DatabaseKind[],
  classNames: readonly string[],
  classes: Table<ClassView>,
  states: TranslationInputs["databases"],
): readonly DesiredCondition[] {
  const uses = classNames.toSorted().flatMap((className) =>
    geoIpDatabasesOf(classes.get(className)?.mesh)
      .filter(([kind]) => kinds.includes(kind))
      .map(([kind]) => ({ className, kind })),
  );
  if (states === undefined || uses.length === 0) return [];
  const problem = joinProblems(
    uses.flatMap((use): readonly Problem[] => {
      const { sha256, failure } = states.get(databaseKey(use)) ?? {};
      const name = `${databaseField(use.kind)} of ${describeClass(use.className)}`;
      if (sha256 !== undefined) {
        const message = `${name} cannot be fetched, and the last known good copy stays in use: ${failure}`;
        return failure === undefined ? [] : [{ reason: HTTPFilterReasonFetchFailed, message }];
      }
      const why = failure === undefined ? "is being fetched" : `cannot be fetched: ${failure}`;
      const message = `${name} ${why}; in an Envoy without it, rbac returns 500 and geoIP sets no header`;
      return [{ reason: HTTPFilterReasonDatabaseUnavailable, message }];
    }),
  );
  const hashes = uses.map((use) => `${use.kind} ${states.get(databaseKey(use))?.sha256?.slice(0, 12)}`);
  const message = `the sha256 begins with: ${[...new Set(hashes)].join(", ")}`;
  return [
    problem
      ? falseCondition(HTTPFilterConditionDatabasesFresh, problem)
      : trueCondition(HTTPFilterConditionDatabasesFresh, HTTPFilterReasonFetched, message),
  ];
}
