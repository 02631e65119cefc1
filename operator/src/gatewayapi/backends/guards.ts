import type { Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { formatBackendName } from "../backend-objects.ts";
import type { BackendReader } from "./backend.ts";
import { parseBackendKey } from "./backend-id.ts";
import type { BackendGuard } from "./bypass.ts";
import { backendAsService } from "./kinds/list.ts";

/**
 * Extends a reader of backends so that each comes with its `guard`: the authentication or other fail-closed filter that
 * protects it, which no caller can then overlook. `guards` is keyed by the backend's name.
 */
export const withGuards =
  (read: BackendReader, store: Store, guards: Table<readonly BackendGuard[]>): BackendReader =>
  (key) => {
    const view = read(key);
    if (view.kind === "invalid") return view;
    const backend = parseBackendKey(key);
    const name = formatBackendName(backend);
    const isAtPort = (portName: string) =>
      backendAsService(store, name)?.spec?.ports?.some((each) => each.name === portName && each.port === backend.port);
    const guard = guards.get(name)?.find(({ port, admitsAll }) => !admitsAll && (port === undefined || isAtPort(port)));
    return guard === undefined ? view : { ...view, guard: guard.filter, ...(guard.kind && { guardKind: guard.kind }) };
  };
