// Decides which problems fail a strict synthesis. Apps are deployed by synthesizing them, so `strict: true` must not
// start to fail after an upgrade: it covers only the warnings of 0.4.0. Never add to these lists; give a new warning a
// new rule.
import type { Problem } from "./resolve.ts";
import type { ClusterSettings } from "./settings.ts";

/** The rules of 0.4.0, apart from the reasons of conditions. */
const rules: ReadonlySet<string> = new Set(
  `builtin bypassed-guard cel cel-not-judged certificate crd duplicate-match duplicate-object envoy file filter-order
  generated-name internal ipv6-prefix literal-path login lost-guard metadata no-backend no-copied-headers no-effect
  no-https not-among-files not-an-object not-rendered open-default overlap overlay owned-hostname plain-http
  redirect-loop refilled schema script several-ports shadowed-rule unencoded-query unknown-field unknown-kind
  unmatched-hostname unserved-version yaml`.split(/\s+/),
);

/** The warnings that later releases added to these rules. They cannot get rules of their own, because apps acknowledge them. */
const added: Readonly<Record<string, RegExp>> = {
  certificate: /: the CA /,
  "filter-order": /^a new installation/,
  "literal-path": /^it has the slashes of a JavaScript RegExp/,
  "no-https": /^it redirects to port /,
  "owned-hostname": /(, and|but) is not served/,
  "no-effect":
    /^it matches every IPv|^no Gateway of the app has this class|both read the one header|limits add up|of the class, it runs first/,
};

/** The warnings of `closed-rule` that had the rule `no-effect` in 0.4.0. */
const formerlyNoEffect = /: on the listener, |the rules that the patch matches/;

/**
 * Whether a rule is the reason of a condition. Such a finding is a warning only if it would be an error, but the app
 * does not show the whole cluster.
 */
const isReason = (rule: string): boolean => /^[A-Z]/.test(rule);

export function failsWith({ strict }: ClusterSettings, { severity, rule, message }: Problem): boolean {
  if (strict !== true) return strict === "all";
  if (rule === "closed-rule") return formerlyNoEffect.test(message);
  return severity === "error" || isReason(rule) || (rules.has(rule) && !added[rule]?.test(message));
}
