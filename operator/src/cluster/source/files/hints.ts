import { overlayAdvice } from "../checks/index.ts";
import type { LocatedField } from "./locate.ts";

/**
 * Returns a hint to append to an error whose likely cause is a mistake in YAML, or one that published manifests often
 * have. https://yaml.org/type/bool.html lists the words that YAML reads as booleans. A hint never shows the value,
 * because it may be a password.
 */
export function hintFor(message: string, { source, lineText }: LocatedField): string {
  const mismatch = /must be of type (\w+): "(\w+)"$/.exec(message);
  if (mismatch !== null) {
    const [, expectedType, found = ""] = mismatch;
    const actualTypeText = unquotedTypeTexts[found];
    if (expectedType === "string" && actualTypeText !== undefined && source !== undefined)
      return ` (without quotes this is ${actualTypeText}: put it in quotes)`;
    if (found === "string" && expectedType !== "string" && /^[A-Za-z][\w./-]*:\S/.test(source ?? ""))
      return " (a space is missing after the colon)";
  }
  if (/^unknown field "(?:.*\.)?-/.test(message)) return " (a space is missing after the dash)";
  if (lineText.includes("\u00A0")) return " (this line has a no-break space, U+00A0, instead of a space)";
  const quote = /(?<=[\s,:[{-])[\u201C\u201D\u201E\u2018\u2019]/.exec(lineText)?.[0];
  if (quote !== undefined) return ` (${quote} is not a quote in YAML: use " or ')`;
  const [, hint] = commonMistakes.find(([symptom]) => symptom.test(message)) ?? [];
  return hint === undefined ? "" : ` (${hint})`;
}

const commonMistakes: readonly (readonly [RegExp, string])[] = [
  [/sessionPersistence\.sessionName"$/, "since Gateway API v1.7 this is cookie.name or header.name"],
  [/sessionPersistence\.cookieConfig"$/, "since Gateway API v1.7 this is cookie"],
  [/^unknown field ".*\.clusterTrustBundleRef"$/, overlayAdvice],
  [/"spec\.extAuthz"$/, "use forwardAuth, or the filter ExternalAuth of an HTTPRoute"],
  [
    /"spec\.proxy\.(?:accessLogsEnabled|accessLogSuccessSampleRate|tracingEnabled|traceSampleRate|emitStatsPod)"$/,
    "this field is Aether's; use spec.telemetry, or an XTelemetryPolicy",
  ],
  [/Invalid value: "[^"]*\$\{[A-Z]\w*\}/, "a variable was not substituted: run envsubst first"],
  [/Invalid value: "[^"]*\.PLACEHOLDER_/, "the renderer could not decrypt a variable: give it a value with --values"],
  [/hostname(?:s\[\d+\])?: Invalid value: "\*"/, "omit it to match all hosts"],
  [/(?:\.to|CertificateRefs)\[\d+\]\.group: Required value$/, 'Services, Secrets and ConfigMaps have group: ""'],
  [/\.group: Invalid value: "[^"]*\/v\d\w*"/, "a group has no version"],
];

const unquotedTypeTexts: Readonly<Record<string, string>> = {
  boolean: "a boolean",
  integer: "a number",
  number: "a number",
};
