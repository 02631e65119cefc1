// Generates custom health checks for Argo CD (Lua) and Flux (CEL), which read the status conditions of our kinds.
import { type KindName, kinds } from "@gatewright/crd-types";
import { argoSyncWave } from "@gatewright/crd-types/internal";
import { stringify } from "yaml";
import { kindsWithWrittenStatus } from "./operator-roles.ts";

/** The conditions that report a problem, each with the status in which it does. */
const problemConditions = {
  Accepted: "False",
  ResolvedRefs: "False",
  Programmed: "False",
  PartiallyInvalid: "True",
  Conflicted: "True",
  EnvoysBehind: "True",
  RolloutStuck: "True",
};

/** The reasons of problems that resolve by themselves. */
const transientReasons = [
  "Pending",
  "AddressNotAssigned",
  "ParentNotProgrammed",
  "OnFirstEnvoy",
  "Enrolling",
  "Leaving",
];

/** The fields of a status whose entries have conditions. */
const conditionLists = ["parents", "ancestors", "listeners"];

/** These kinds have no status while nothing uses them, or while they belong to Istio. */
const kindsWithOptionalStatus: ReadonlySet<KindName> = new Set([
  "BackendTLSPolicy",
  "EnvoyFilter",
  "InferencePool",
  "MeshConfig",
  "TrafficExtension",
  "XBackend",
  "XBackendTrafficPolicy",
  "XTelemetryPolicy",
] as const);

/** The same sync may still create a target, or move it to our Gateway. Flux waits until the Kustomization's timeout. */
const missingTargetReasons = ["TargetNotFound", "TargetNotServed", "InvalidTarget"];

/** A controller may still create a filter's Secret. Argo CD waits for it as long as for a target, but stays in the wave. */
const missingReferenceReason = "RefNotFound";

/**
 * Argo CD applies a later sync wave, which may hold a policy's target, only once the objects of the earlier wave are
 * healthy, and does not check those again. So an object with a sync wave and a missing target counts as healthy for
 * this long after its last edit or the loss of its target.
 */
export const targetGraceSeconds = 120;

const lateTargetAdvice =
  " (if this commit creates or corrects the target, sync with the option ApplyOutOfSyncOnly=true)";

const luaTable = (entries: readonly string[]): string => `{${entries.join(", ")}}`;

const luaSet = (names: readonly string[]): string => luaTable(names.map((name) => `${name} = true`));

/**
 * Formats seconds since 1970 as Kubernetes does, until the year 2100. Argo CD's `os.date` ignores the "!" for UTC if it
 * is given a time, and a correction by the zone's offset would fail when daylight saving time begins or ends. Scripts
 * have neither `math` nor `string` there.
 */
const luaUtcFormatter = `\
local function utcText(seconds)
  local function take(unit)
    local count = (seconds - seconds % unit) / unit
    seconds = seconds % unit
    return count
  end
  local function two(number) return (number < 10 and "0" or "") .. number end
  local year, month = 1970 + 4 * take(1461 * 86400), 1
  local day = take(86400)
  while true do
    local days = ({31, year % 4 == 0 and 29 or 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31})[month]
    if day < days then break end
    day, year, month = day - days, month == 12 and year + 1 or year, month % 12 + 1
  end
  return year .. "-" .. two(month) .. "-" .. two(day + 1) .. "T" .. two(take(3600)) .. ":" .. two(take(60)) .. ":" .. two(take(1)) .. "Z"
end`;

const argoHealthScript = (kind: KindName): string => `\
local problems = ${luaTable(Object.entries(problemConditions).map(([type, status]) => `${type} = "${status}"`))}
local waiting = ${luaSet(transientReasons)}
local lackingTarget = ${luaSet(missingTargetReasons)}
local hasWave = (obj.metadata.annotations or {})["${argoSyncWave}"] ~= nil
${luaUtcFormatter}
local graceStart = utcText(require("os").time() - ${targetGraceSeconds})
local isJustEdited = false
for _, entry in ipairs(obj.metadata.managedFields or {}) do
  if entry.subresource == nil and (entry.time or "") > graceStart then isJustEdited = true end
end
local status = obj.status or {}
local holders = {status}
for _, list in ipairs(${luaTable(conditionLists.map((name) => `"${name}"`))}) do
  for _, holder in ipairs(status[list] or {}) do table.insert(holders, holder) end
end
local needsStatus, isCurrent, pending = ${!kindsWithOptionalStatus.has(kind)}, false, nil
for _, holder in ipairs(holders) do
  for _, condition in ipairs(holder.conditions or {}) do
    needsStatus = true
    if (condition.observedGeneration or obj.metadata.generation) == obj.metadata.generation then
      isCurrent = true
      local problem = problems[condition.type]
      local message = (condition.reason or "") .. ": " .. (condition.message or "")
      local isRecent = isJustEdited or (condition.lastTransitionTime or "") > graceStart
      local mayEnd = waiting[condition.reason] or (condition.reason == "${missingReferenceReason}" and isRecent)
      if problem and (condition.status == "Unknown" or (condition.status == problem and mayEnd)) then
        pending = message
      elseif condition.status == problem and not (hasWave and lackingTarget[condition.reason]) then
        return {status = "Degraded", message = message}
      elseif condition.status == problem and not isRecent then
        return {status = "Degraded", message = message .. "${lateTargetAdvice}"}
      end
    end
  end
end
if pending or (needsStatus and not isCurrent) then
  return {status = "Progressing", message = pending or "No controller has reported on this generation yet"}
end
return {status = "Healthy"}
`;

function fluxHealthExpressions(kind: KindName) {
  const anyCondition = (test: string) =>
    `([status] + ${conditionLists.map((name) => `status.?${name}.orValue([])`).join(" + ")})` +
    `.exists(h, h.?conditions.orValue([]).exists(c, ${test}))`;
  const isCurrent = "c.?observedGeneration.orValue(metadata.generation) == metadata.generation";
  const table = JSON.stringify(problemConditions);
  const isRelevant = `${isCurrent} && c.type in ${table}`;
  const isProblem = `c.status == ${table}[c.type]`;
  const isTransient = `c.reason in ${JSON.stringify([...transientReasons, ...missingTargetReasons, missingReferenceReason])}`;
  // CEL cannot ask whether the variable `status` exists, and fails if it does not.
  const isUnwritten = `has(metadata.managedFields) && !metadata.managedFields.exists(f, f.?subresource.orValue("") == "status")`;
  const isSettled = `${anyCondition(isCurrent)} && !${anyCondition(`${isRelevant} && (c.status == "Unknown" || ${isProblem})`)}`;
  return {
    failed: `!(${isUnwritten}) && ${anyCondition(`${isRelevant} && ${isProblem} && !(${isTransient})`)}`,
    current: kindsWithOptionalStatus.has(kind)
      ? `${isUnwritten} || !${anyCondition("true")} || ${isSettled}`
      : `!(${isUnwritten}) && ${isSettled}`,
  };
}

const commentedYaml = (comment: string, patch: object): string => `# ${comment}\n${stringify(patch, { lineWidth: 0 })}`;

/** The files with the checks, by path. They have a folder of their own, since `kubectl apply` must not get them. */
export const healthChecks = (): ReadonlyMap<string, string> =>
  new Map([
    [
      "health/argocd.yaml",
      commentedYaml("A patch for Argo CD's ConfigMap argocd-cm, with health checks for Gatewright.", {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "argocd-cm" },
        data: Object.fromEntries(
          kindsWithWrittenStatus.map((kind) => [
            `resource.customizations.health.${kinds[kind].group}_${kind}`,
            argoHealthScript(kind),
          ]),
        ),
      }),
    ],
    [
      "health/flux.yaml",
      commentedYaml("A patch for the Kustomizations of Flux that apply Gateways, routes or filters.", {
        apiVersion: "kustomize.toolkit.fluxcd.io/v1",
        kind: "Kustomization",
        metadata: { name: "any" },
        spec: {
          wait: true,
          healthCheckExprs: kindsWithWrittenStatus.map((kind) => ({
            apiVersion: kinds[kind].apiVersion,
            kind,
            ...fluxHealthExpressions(kind),
          })),
        },
      }),
    ],
  ]);
