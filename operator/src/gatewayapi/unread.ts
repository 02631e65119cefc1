// Reports "unread" fields: those of an object that this release does not know or cannot parse. The part with such a
// field fails closed, because that field may be the one that protects it. gatewayapi/unread-fields.md.
import { type MaybeUnread, type UnreadField, unreadFieldsOf } from "../core/store/index.ts";
import { joinProblems, type Problem } from "./problem.ts";

/** Turns the fields that we cannot read into problems, with the reason that the API has for the object's condition. */
export const asProblems = (unread: readonly UnreadField[], reason = "UnsupportedValue"): readonly Problem[] =>
  unread.map((each) => ({
    ...each,
    reason: each.reason === "GuardsDeleted" ? "GuardsDeleted" : each.reason === "InternalError" ? each.reason : reason,
  }));

export const unreadProblem = (object: MaybeUnread, reason?: string): Problem | undefined =>
  joinProblems(asProblems(unreadFieldsOf(object), reason));
