import { ApiObject } from "cdk8s";
import type { IConstruct } from "constructs";
import { reportOn } from "../findings.ts";
import { ownerOf } from "../origins.ts";
import { clustersOf } from "../settings.ts";

/** An error or a warning of synthesis. */
export type Finding = {
  readonly severity: "error" | "warning";
  /**
   * The construct that the finding is about. This member is not enumerable, so that a failed test does not print the
   * whole app.
   */
  readonly construct: IConstruct;
  /** The path of that construct. */
  readonly path: string;
  /** The field of the Kubernetes object, such as `spec.rules[0].matches[1]`. Empty if it is about the whole object. */
  readonly field: string;
  /** Names the kind of finding, such as `no-effect`. */
  readonly rule: string;
  readonly message: string;
};

export const Findings = {
  /**
   * The errors and warnings that synthesis reports for a construct and everything in it, except those that are
   * acknowledged. The whole app is checked, even if it has switched the checks off.
   */
  of: (scope: IConstruct): readonly Finding[] => {
    return reportOn(clustersOf(scope.node.root))
      .problems.filter(({ construct }) => construct.node.scopes.includes(scope))
      .map(({ construct: object, severity, field, rule, message }) => {
        const construct = ApiObject.isApiObject(object) ? ownerOf(object) : object;
        const finding = { severity, field, rule, message, path: construct.node.path, construct };
        return Object.defineProperty(finding, "construct", { enumerable: false });
      });
  },
} as const;
