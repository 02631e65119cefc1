// A replica knows a Secret's last usable certificate only if it has read it. So while a Secret in use is unusable, the
// leader keeps that certificate in a Secret of the operator's namespace, for the replicas that start meanwhile.
import { hash } from "node:crypto";
import type { Change } from "../../core/store/index.ts";
import { parseTlsSecret } from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { createSavedData, type Data, type SavedDataOptions } from "./saved-data.ts";

export type SavedCertificatesOptions = SavedDataOptions & {
  readonly reconciler: Pick<Reconciler, "store" | "translation" | "onRound" | "recallCertificate">;
};

export type SavedCertificates = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the leader may have changed. */
  readonly update: () => void;
  readonly close: () => void;
};

/**
 * The entry with the key and the `uid` of the unusable Secret. Like the other two, its name is one of those that the
 * operator keeps when it reads a Secret to which nothing refers.
 */
const originEntry = "secret.key";

const idOf = (key: string): string => `-${hash("sha256", key).slice(0, 16)}`;

function originOf(data: Data | undefined): { readonly key: string; readonly uid: string } {
  const [key = "", uid = ""] = Buffer.from(data?.[originEntry] ?? "", "base64")
    .toString()
    .split(" ");
  return { key, uid };
}

export function createSavedCertificates(options: SavedCertificatesOptions): SavedCertificates {
  const { store, translation, onRound, recallCertificate } = options.reconciler;
  const { stored, due, flush, observe, close } = createSavedData("certificates", options);
  const changed = translation.certificates?.watch();
  /** The keys of the unusable Secrets whose last certificate is in effect, by the id of their copy. */
  const kept = new Map<string, string>();
  /** The ids of the copies that have changed since the last round. */
  const observed = new Set<string>();

  function compare(id: string, key: string): void {
    const view = translation.certificates?.get(key);
    if (view?.kind === "usable" && view.fault !== undefined) {
      const { certificateChain, privateKey } = view.certificate;
      const texts = {
        "tls.crt": certificateChain,
        "tls.key": privateKey.reveal(),
        [originEntry]: `${key} ${view.uid}`,
      };
      kept.set(id, key);
      due.set(id, Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, btoa(text)])));
      return;
    }
    kept.delete(id);
    // A copy that has just been read takes effect only in the next round.
    const isAwaited =
      view?.kind === "unusable" && store.objects.Secret.get(key)?.metadata.uid === originOf(stored.get(id)).uid;
    if (stored.has(id) && !isAwaited) due.set(id, undefined);
    else due.delete(id);
  }

  onRound(() => {
    for (const key of changed?.take() ?? []) compare(idOf(key), key);
    for (const id of observed) compare(id, kept.get(id) ?? originOf(stored.get(id)).key);
    observed.clear();
    flush();
  });

  return {
    observe: (changes) => {
      for (const id of observe(changes)) {
        observed.add(id);
        const data = stored.get(id) ?? {};
        const { key, uid } = originOf(data);
        const [namespace = "", name = ""] = key.split("/");
        const metadata = { namespace, name, uid };
        const view = parseTlsSecret({ apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data });
        if (view.kind === "usable") recallCertificate?.(key, view);
      }
    },
    update: flush,
    close,
  };
}
