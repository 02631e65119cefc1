// What a wildcard listener passes on to the listeners that take hosts from it. `taken-guards.ts` finds those.
import { acknowledgeAnnotation } from "@gatewright/crd-types/internal";
import { ListenerReasonUnsupportedValue } from "@gatewright/crd-types/gateway/v1";
import { isNonRefusingScript } from "../../access/index.ts";
import { type ClientValidation, type FilterList, keyOfOrigin, type RequestFilter } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { mayInformGuards, restrictsAccess, traitsOf } from "../../filters/index.ts";
import { parseParentKey } from "../listener-parents.ts";
import { formatList } from "../messages.ts";
import { isMissingClaimsStub } from "../order/index.ts";
import type { TakenListener } from "../views.ts";
import type { ListenerTls } from "./listener-tls.ts";

/** Without `filter`, the taker resolves the HTTPFilter `key` itself. Without both, it must refuse all requests. */
export type PassedFilter = {
  readonly key?: string;
  readonly filter?: RequestFilter;
  /** Set for a filter that is no guard of the listener's own: the Gateway's, or one that a guard may rely on. */
  readonly isAside?: true;
  /** Set if the filter excepts all hosts of the taker. */
  readonly isExcepted?: true;
};

export type PassedGuards = {
  /** In their running order. */
  readonly filters: readonly PassedFilter[];
  /** The listener's own check of client certificates. */
  readonly clients?: ClientValidation;
};

export type TakenGuards = PassedGuards & TakenListener;

const isGuard = (filter: RequestFilter): boolean =>
  isMissingClaimsStub(filter) || (restrictsAccess(traitsOf(filter)) && !isNonRefusingScript(filter));

/** The Gateway's filters are among the result, so that they keep their places between the guards. */
export function filtersToPassOn(
  ordered: FilterList,
  ofGateway: readonly string[],
  author: string,
): readonly PassedFilter[] {
  const isOfGateway = ({ origin }: RequestFilter) => ofGateway.includes(keyOfOrigin(origin));
  const last = ordered.findLastIndex((filter) => isGuard(filter) && !isOfGateway(filter));
  return (last === -1 ? [] : ordered).flatMap((filter, index): PassedFilter | [] => {
    if (filter.origin === undefined) return { filter: { ...filter, author } };
    const passed = { key: keyOfOrigin(filter.origin), filter };
    if (isGuard(filter) && !isOfGateway(filter)) return passed;
    return isOfGateway(filter) || (index < last && mayInformGuards(filter)) ? { ...passed, isAside: true } : [];
  });
}

/** Whether some requests of the taker must pass this guard. */
export const isBinding = ({ isAside, isExcepted }: PassedFilter): boolean => !isAside && !isExcepted;

/** A team does not learn the name of another team's ListenerSet. */
const describeWider = ({ parent, name }: TakenListener): string =>
  parseParentKey(parent).kind === "Gateway" ? `listener ${name} of ${parent}` : "a listener of another ListenerSet";

const release = `the annotation ${acknowledgeAnnotation}: lost-listener-guard`;

/** Says in a listener's status which guards it has taken. Undefined if none of them concerns it. */
export function describeTakenGuards(taken: readonly TakenGuards[], hostname: string): string | undefined {
  const binding = taken.filter(({ filters, clients }) => clients ?? filters.some(isBinding));
  if (binding.length === 0) return undefined;
  const from = formatList([...new Set(binding.map(describeWider))]);
  const except = `except: [{hostnames: ["${hostname}"]}]`;
  return `it takes ${hostname} from ${from}, whose guards hold here too; their owner can give a filter ${except}, or give that listener's object ${release}`;
}

/** Adds the checks of client certificates that a listener has taken. A handshake can have only one. */
export function withTakenClients(
  own: ListenerTls,
  taken: readonly TakenGuards[],
  { terminates, gateway }: { readonly terminates: boolean; readonly gateway: string },
): ListenerTls {
  return taken.reduce((tls, wider): ListenerTls => {
    const { clients, parent } = wider;
    if (clients === undefined || tls.invalid || deepEqual(tls.clients, clients)) return tls;
    const isOfTeam = namespaceOf(parseParentKey(parent).key) !== namespaceOf(gateway);
    if (terminates && tls.clients === undefined) return { ...tls, clients, ...(isOfTeam && { hasOwnAuthority: true }) };
    if (clients.accept !== "valid") return tls;
    const message = `it takes hosts from ${describeWider(wider)}, whose check of client certificates cannot run beside another CA or with Passthrough; its owner can give that listener's object ${release}`;
    return { ...tls, invalid: { reason: ListenerReasonUnsupportedValue, message } };
  }, own);
}
