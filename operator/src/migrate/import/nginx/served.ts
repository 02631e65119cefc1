// Decides which Ingresses an ingress-nginx controller serves, and which of their annotations it ignores or rejects.
import { compareText } from "../../../core/lib/index.ts";
import { namespacedName } from "../input/objects.ts";
import type { ImportNotes, NoteSubject } from "../report/notes.ts";
import { isConfigEnabled, type NginxController } from "./controller.ts";
import type { Ingress } from "./ingress.ts";
import { annotationsFor, type IngressSettings, parseSettings } from "./settings.ts";
import { parseFlag, parseList } from "./values.ts";

export const isServedByController = (
  { className, namespace }: Ingress,
  { classNames, servesClassless, flags }: NginxController,
): boolean =>
  (className === undefined ? servesClassless : classNames.includes(className)) &&
  (flags.get("watch-namespace") || namespace) === namespace;

const isSnippet = (name: string): boolean => /^(?:configuration|server|stream|auth|modsecurity)-snippet$/.test(name);
const highRiskAnnotations =
  /^(?:server-alias|auth-(?:url|signin|tls-error-page|tls-match-cn)|mirror-(?:host|target)|modsecurity-transaction-id|proxy-ssl-name|upstream-hash-by)$/;

const passthrough = "ssl-passthrough";

/**
 * Decides whether an Ingress that asks for TLS passthrough gets it, which depends on a flag of the controller. If that
 * flag is unknown, the result is undefined until the user decides, because either guess could bypass a guard.
 */
function tlsModeOf(
  subject: NoteSubject,
  { hasWorkload, flags }: NginxController,
  notes: ImportNotes,
): string | undefined {
  if (!hasWorkload)
    return notes.ask(
      subject,
      "the controller's Deployment is not in the input, and by default the controller ignores this annotation",
      {
        passthrough: "the controller has --enable-ssl-passthrough: pass TLS on to the Service",
        terminate: "it does not: terminate TLS at the Gateway",
      },
    );
  if (parseFlag(flags.get("enable-ssl-passthrough"))) return "passthrough";
  notes.add(subject, "no effect", "the controller lacks --enable-ssl-passthrough");
  return "terminate";
}

/** The Ingresses that the controller accepts: the oldest first, and those of the same age by descending name. */
export function servedIngresses(
  ingresses: readonly Ingress[],
  controller: NginxController,
  notes: ImportNotes,
): readonly IngressSettings[] {
  const { config, minor, configMap } = controller;
  const riskLevel = (config.get("annotations-risk-level") ?? (minor < 12 ? "Critical" : "High")).toLowerCase();
  const blockedWords = parseList(config.get("annotation-value-word-blocklist"));

  function admitIngress(ingress: Ingress): readonly IngressSettings[] {
    const annotations = new Map(annotationsFor(ingress, controller));
    const subjectFor = (topic: string) => ({ source: ingress, topic, hosts: ingress.rules.map(({ host }) => host) });
    if (parseFlag(annotations.get(passthrough))) {
      const mode = tlsModeOf(subjectFor(passthrough), controller, notes);
      if (mode === undefined) return [];
      if (mode === "terminate") annotations.delete(passthrough);
    }
    for (const [name, value] of annotations) {
      const isUserApproved =
        isSnippet(name) &&
        configMap === undefined &&
        notes.ask(
          subjectFor(name),
          "the controller's ConfigMap is not in the input, and by default the controller rejects snippets",
          {
            served: "the controller allows snippets: import the Ingress",
            "not-served": "leave the Ingress out",
          },
        ) === "served";
      if (isUserApproved) continue;
      const isRisky =
        riskLevel !== "critical" && (isSnippet(name) || (riskLevel !== "high" && highRiskAnnotations.test(name)));
      if (isRisky || blockedWords.some((word) => value.includes(word))) {
        const key = isRisky ? "annotations-risk-level" : "annotation-value-word-blocklist";
        notes.add(subjectFor(name), "not served", `the controller rejects the whole Ingress, because of its ${key}`);
        return [];
      }
      if (!isSnippet(name) || isConfigEnabled(controller, "allow-snippet-annotations", minor < 9)) continue;
      notes.add(subjectFor(name), "no effect", "allow-snippet-annotations is off");
      annotations.delete(name);
    }
    return [parseSettings(ingress, annotations, controller)];
  }

  return ingresses
    .filter((ingress) => isServedByController(ingress, controller))
    .toSorted(
      (left, right) =>
        compareText(left.createdAt, right.createdAt) || compareText(namespacedName(right), namespacedName(left)),
    )
    .flatMap(admitIngress);
}
