// Delays the rotation of the admission webhook's serving certificate until API servers trust the new CA.
import { isIssuedBy, type ServerCredentials } from "../../cluster/identity/index.ts";
import { type Clock, isValidAt } from "../../core/lib/index.ts";

export type TrustedCredentialsOptions = {
  /** The issued credentials, which change as soon as the CA does. */
  readonly issued: ServerCredentials;
  readonly clock: Clock;
  /** Milliseconds since 1970. */
  readonly now: () => number;
};

export type TrustedCredentials = {
  readonly credentials: ServerCredentials;
  /** Call it with the CA bundle of the registered webhook, in PEM, or with undefined if no webhook is registered. */
  readonly believe: (caBundle: string | undefined) => void;
  readonly close: () => void;
};

/** API servers learn of a changed configuration by a watch, as we do, so it takes them a moment. */
const propagationMs = 5_000;

export function createTrustedCredentials({ issued, clock, now }: TrustedCredentialsOptions): TrustedCredentials {
  const listeners = new Set<() => void>();
  let current = issued.material();
  let hasBundle = false;
  /**
   * `latest` is the CA bundle in the webhook's registration now. `settled` is the last bundle that all API servers have
   * had time to receive.
   */
  let latest: string | undefined;
  let settled: string | undefined;
  let cancel: (() => void) | undefined;

  function settle(): void {
    settled = latest;
    update();
  }

  function update(): void {
    const next = issued.material();
    if (next.certificate === current.certificate) return;
    if (settled !== undefined && isValidAt(current.certificate, now()) && !isIssuedBy(next.certificate, settled))
      return;
    current = next;
    for (const listener of listeners) listener();
  }

  const stopListening = issued.onChange(update);
  return {
    credentials: {
      material: () => current,
      onChange: (listener) => {
        listeners.add(listener);
        return () => listeners.delete(listener);
      },
    },
    believe: (caBundle) => {
      if (hasBundle && caBundle === latest) return;
      latest = caBundle;
      cancel?.();
      // Give API servers time to receive a changed bundle. The first bundle that we hear of needs no wait: it was
      // stored before we started.
      if (hasBundle && caBundle !== undefined) cancel = clock.after(propagationMs, settle);
      else settle();
      hasBundle = true;
    },
    close: () => {
      stopListening();
      cancel?.();
    },
  };
}
