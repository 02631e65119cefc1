// docs/adr/0116-a-class-keeps-its-settings.md
import { hash } from "node:crypto";
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { readClusterObject } from "../../cluster/source/kubernetes/index.ts";
import { fieldsOf, parseJson, textOf } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import type { Reconciler, SettingsOwner } from "../../serve/reconcile/index.ts";
import { createSavedData, type Data, joinText, type SavedDataOptions, splitText } from "./saved-data.ts";

export type SavedSettingsOptions = SavedDataOptions & {
  readonly reconciler: Pick<Reconciler, "translation" | "onRound" | "recall">;
};

export type SavedSettings = {
  /** The MeshConfig that was last in effect for a class or an XMesh. */
  readonly of: (owner: SettingsOwner) => MeshConfig | undefined;
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly close: () => void;
};

const idOf = ({ kind, name }: SettingsOwner): string => `-${hash("sha256", `${kind} ${name}`).slice(0, 16)}`;

/**
 * Saves the settings in effect for each class and XMesh in a ConfigMap. An operator that starts while their MeshConfig
 * is missing or invalid would otherwise know no settings, and so switch the mesh off.
 */
export function createSavedSettings(options: SavedSettingsOptions): SavedSettings {
  const { reconciler } = options;
  const { classes, xmeshes } = reconciler.translation;
  const { stored, due, flush, observe, close } = createSavedData("settings", options);
  const changed = { classes: classes.watch(), xmeshes: xmeshes.watch() };
  const known = new Map<string, Saved>();
  let isStarting = true;

  function save(id: string): void {
    const saved = known.get(id);
    due.set(id, saved && formatSaved(saved));
  }

  function note(owner: SettingsOwner, config: MeshConfig | undefined): void {
    const id = idOf(owner);
    if (config === undefined) known.delete(id);
    else known.set(id, { owner, config });
    save(id);
  }

  function restore(id: string): void {
    const saved = parseSaved(stored.get(id));
    if (saved === undefined) return;
    known.set(id, saved);
    reconciler.recall(saved.owner, saved.config);
  }

  reconciler.onRound(() => {
    isStarting = false;
    for (const name of changed.classes.take()) note({ kind: "GatewayClass", name }, classes.get(name)?.mesh);
    for (const name of changed.xmeshes.take()) note({ kind: "XMesh", name }, xmeshes.get(name)?.config);
    flush();
  });

  return {
    of: (owner) => known.get(idOf(owner))?.config,
    // Only a starting replica takes settings from the ConfigMaps. Later it knows them first hand, and repairs these.
    observe: (changes) => {
      for (const id of observe(changes)) (isStarting ? restore : save)(id);
      flush();
    },
    update: flush,
    close,
  };
}

type Saved = { readonly owner: SettingsOwner; readonly config: MeshConfig };

/** Leaves out the status and the versions, so that only a change of the settings causes a write. */
function formatSaved({ owner, config: { metadata, spec = {} } }: Saved): Data {
  const { name = "", namespace = "" } = metadata;
  return splitText(JSON.stringify({ owner, name, namespace, spec }));
}

function parseSaved(data: Data = {}): Saved | undefined {
  const { owner, name, namespace, spec } = fieldsOf(parseJson(joinText(data)));
  const { kind, name: ownerName } = fieldsOf(owner);
  if (kind !== "GatewayClass" && kind !== "XMesh") return undefined;
  const metadata = { name: textOf(name), namespace: textOf(namespace), resourceVersion: "" };
  const reading = readClusterObject("MeshConfig", { metadata, spec: fieldsOf(spec) });
  const config = reading.kind === "change" && reading.change.kind === "MeshConfig" ? reading.change.object : undefined;
  return config && { owner: { kind, name: textOf(ownerName) }, config };
}
