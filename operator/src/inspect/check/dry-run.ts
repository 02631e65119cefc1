// Compares the results of `gatewright check` with those of a cluster's API server, by server-side dry runs.
import { findKindInGroup, groupOf, versionOf } from "@gatewright/crd-types";
import {
  apiFailure,
  type ApiResponse,
  type ApiServer,
  isSuccess,
  resourcePath,
} from "../../cluster/kubernetes/index.ts";
import { fieldsOf, isFields, textOf } from "../../core/lib/index.ts";
import type { CheckResult } from "./check.ts";
import { parseFieldPath, type WrittenObject } from "./documents.ts";
import { type Finding, type ObjectIdentity, sortAndDeduplicate } from "./finding.ts";
import type { RuleId } from "../../core/ir/index.ts";

/** The rules that an API server checks too, so that our verdicts can be compared with its verdicts. */
const apiServerRules: ReadonlySet<RuleId> = new Set([
  "not-an-object",
  "unknown-kind",
  "unserved-version",
  "metadata",
  "unknown-field",
  "schema",
  "cel",
  "builtin",
]);

/** The maximum number of concurrent requests. */
const maxParallel = 8;

type DiscoveredResource = { readonly plural: string; readonly isNamespaced: boolean };

/**
 * Validates each object by a server-side dry run, and reports where the cluster disagrees with us. Rejects with `ApiUnreachableError` if
 * the server does not respond.
 */
export async function compareByDryRun({ objects, findings }: CheckResult, api: ApiServer): Promise<readonly Finding[]> {
  const resourceOf = createResourceResolver(api);
  const rejectedOffline = new Set(
    findings
      .filter(({ severity, rule }) => severity === "error" && apiServerRules.has(rule))
      .map(({ group, kind, namespace, name }) => identityKey({ group, kind, namespace, name })),
  );
  const disagreements: Finding[] = [];
  const queue = objects.filter(({ name }) => name !== "").values();
  const work = async () => {
    for (const object of queue) {
      const response = await dryRun(object, api, resourceOf);
      disagreements.push(...findDisagreements(object, response, rejectedOffline.has(identityKey(object))));
    }
  };
  await Promise.all(Array.from({ length: maxParallel }, work));
  return sortAndDeduplicate(disagreements);
}

const identityKey = ({ group, kind, namespace, name }: ObjectIdentity): string =>
  [group, kind, namespace, name].join(" ");

/** Sends an object to the server as a dry run. Returns undefined if the server does not have its kind. */
async function dryRun(
  { value, namespace, name }: WrittenObject & ObjectIdentity,
  api: ApiServer,
  resourceOf: ReturnType<typeof createResourceResolver>,
): Promise<ApiResponse | undefined> {
  const apiVersion = textOf(value["apiVersion"]);
  const resource = await resourceOf(apiVersion, textOf(value["kind"]));
  if (resource === undefined) return undefined;
  const { status: _, ...body } = value;
  const namespaceField = resource.isNamespaced ? { namespace: namespace === "" ? "default" : namespace } : {};
  return api.request({
    method: "PATCH",
    path: resourcePath({
      group: groupOf(apiVersion),
      version: versionOf(apiVersion),
      plural: resource.plural,
      name,
      ...namespaceField,
    }),
    query: { dryRun: "All", fieldManager: "gatewright-check", force: true, fieldValidation: "Strict" },
    contentType: "application/apply-patch+yaml",
    body: { ...body, metadata: { ...fieldsOf(value["metadata"]), ...namespaceField } },
  });
}

/** Resolves kinds to resources by discovery, with one request for each group version. */
function createResourceResolver(
  api: ApiServer,
): (apiVersion: string, kind: string) => Promise<DiscoveredResource | undefined> {
  const resourcesByApiVersion = new Map<string, Promise<ReadonlyMap<string, DiscoveredResource>>>();

  async function read(apiVersion: string): Promise<ReadonlyMap<string, DiscoveredResource>> {
    const path = groupOf(apiVersion) === "" ? `/api/${apiVersion}` : `/apis/${apiVersion}`;
    const response = await api.request({ method: "GET", path });
    const { resources } = isSuccess(response) ? fieldsOf(response.body) : {};
    const all = Array.isArray(resources) ? resources.filter(isFields) : [];
    return new Map(
      all
        .filter(({ name }) => !textOf(name).includes("/"))
        .map(({ kind, name, namespaced }) => [
          textOf(kind),
          { plural: textOf(name), isNamespaced: namespaced === true },
        ]),
    );
  }

  return async (apiVersion, kind) => {
    const pending = resourcesByApiVersion.get(apiVersion) ?? read(apiVersion);
    resourcesByApiVersion.set(apiVersion, pending);
    return (await pending).get(kind);
  };
}

function findDisagreements(
  object: WrittenObject & ObjectIdentity,
  response: ApiResponse | undefined,
  failsOffline: boolean,
): readonly Finding[] {
  const report = (severity: Finding["severity"], rule: RuleId, message: string, field = ""): Finding => {
    const { document, path, group, kind, namespace, name } = object;
    const { line, column } = document.locate([...path, ...parseFieldPath(field)]);
    return { severity, file: document.file, line, column, group, kind, namespace, name, field, rule, message };
  };
  if (response === undefined) {
    const isOurs = findKindInGroup(object.group, object.kind) !== undefined;
    if (failsOffline) return [];
    const message = `the cluster has no kind ${object.kind} in ${textOf(object.value["apiVersion"])}`;
    return [report(isOurs ? "error" : "warning", isOurs ? "server-refuses" : "server-not-asked", message)];
  }
  if (isSuccess(response))
    return failsOffline
      ? [report("warning", "server-accepts", "the cluster accepts it, but this check rejects it")]
      : [];
  const reason = unrelatedFailure(response);
  if (reason !== undefined) return [report("warning", "server-not-asked", reason)];
  if (failsOffline) return [];
  const causes = [...parseApplyViolations(response.body), ...statusCausesOf(response.body)];
  return causes.length === 0
    ? [report("error", "server-refuses", apiFailure(response))]
    : causes.map(({ field, message }) => report("error", "server-refuses", message, field));
}

/**
 * The error, if the dry run failed for a reason other than the object, such as missing rights or a missing namespace.
 */
function unrelatedFailure(response: ApiResponse): string | undefined {
  const { status, body } = response;
  if (parseApplyViolations(body).length > 0) return undefined;
  const message = textOf(fieldsOf(body)["message"]);
  const isOfNamespace = status === 404 && /namespaces? "/.test(message);
  const isOfRights =
    status === 401 ||
    (status === 403 && !/^admission webhook|denied the request|ValidatingAdmissionPolicy/.test(message));
  return isOfNamespace || isOfRights || status === 429 || status >= 500 ? apiFailure(response) : undefined;
}

type StatusCause = { readonly field: string; readonly message: string };

/** Parses the schema violations of a server-side apply. The server reports them with status 500, one on each line. */
function parseApplyViolations(body: unknown): readonly StatusCause[] {
  const message = textOf(fieldsOf(body)["message"]);
  if (!message.startsWith("failed to create typed patch object")) return [];
  return [...message.matchAll(/^(?:.*\): |\s*)\.([^\s:]+): (.+)$/gm)].map(([, field = "", words = ""]) => ({
    field,
    message: words,
  }));
}

function statusCausesOf(body: unknown): readonly StatusCause[] {
  const { causes } = fieldsOf(fieldsOf(body)["details"]);
  return (Array.isArray(causes) ? causes.filter(isFields) : []).flatMap(({ field, message }): readonly StatusCause[] =>
    textOf(message) === "" ? [] : [{ field: textOf(field).replace(/^<nil>$/, ""), message: textOf(message) }],
  );
}
