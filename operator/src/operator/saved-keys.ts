// Saves the last good JWKS of each identity provider in a ConfigMap, for restarts while the provider is down.
import type { Change } from "../core/store/index.ts";
import type { ProviderCache } from "../providers/index.ts";
import { joinText, splitText } from "../stored/index.ts";
import { createSavedData, type SavedDataOptions } from "./saved-data.ts";

export type SavedKeysOptions = SavedDataOptions & { readonly isWanted: (id: string) => boolean };

export type SavedKeys = ProviderCache & {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly close: () => void;
};

/** Keys are deleted only if two sweeps in a row find them unused, so they survive a reinstalled filter. */
const sweepMs = 600_000;

/** All replicas read the ConfigMaps. The leader writes them, and restores one that is deleted. */
export function createSavedKeys(options: SavedKeysOptions): SavedKeys {
  const { isWanted, isLeader, clock } = options;
  const { stored, due, flush, observe, close } = createSavedData("keys", options);
  /** The newest keys that this replica has fetched or read. */
  const newestKeys = new Map<string, string>();
  let unusedAtLastSweep = new Set<string>();
  let cancelSweep = clock.after(sweepMs, sweep);

  function sweep(): void {
    const unusedNow = new Set([...stored.keys(), ...newestKeys.keys()].filter((id) => !isWanted(id)));
    for (const id of unusedNow.intersection(unusedAtLastSweep)) {
      newestKeys.delete(id);
      if (isLeader()) due.set(id, undefined);
      else due.delete(id);
    }
    unusedAtLastSweep = unusedNow;
    cancelSweep = clock.after(sweepMs, sweep);
    flush();
  }

  function read(id: string): string | undefined {
    const data = stored.get(id);
    return data && joinText(data);
  }

  function reconcileSavedKeys(id: string): void {
    const [text = "", known] = [read(id), newestKeys.get(id)];
    if (text === "") {
      if (known !== undefined && isWanted(id)) due.set(id, splitText(known));
    } else if (!isLeader() || known === undefined) {
      // Take the keys that the leader has saved, and drop our pending write: if this replica became the leader, it
      // would overwrite them with older keys.
      due.delete(id);
      newestKeys.set(id, text);
    }
  }

  return {
    read,
    write: (id, text) => {
      due.set(id, splitText(text));
      newestKeys.set(id, text);
      unusedAtLastSweep.delete(id);
      flush();
    },
    update: flush,
    observe: (changes) => {
      for (const id of observe(changes)) reconcileSavedKeys(id);
      flush();
    },
    close: () => {
      close();
      cancelSweep();
    },
  };
}
