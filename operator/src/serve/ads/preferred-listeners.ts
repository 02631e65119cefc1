// A listener can have a `preferred` variant that uses split route tables. That variant needs a dynamic module, which an
// Envoy may still lack.
import { backoffDelay, type Clock, type Logger } from "../../core/lib/index.ts";
import { rejectionMessage } from "../../core/envoy-facts/index.ts";
import type { XdsResource } from "./resource.ts";
import type { ResponseContent } from "./type-session.ts";

/** The delays between retries. A kubelet needs up to two minutes to deliver a ConfigMap's new file to a pod. */
const retryBackoff = { firstMs: 1_000, maxMs: 60_000 };

type PreferredListenerOptions = {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Sends the listeners that have a preferred form again. */
  readonly resend: () => void;
  /** Called when `error` has changed. */
  readonly onChange: (() => void) | undefined;
  /** Whether the client has accepted the routes that are published now. */
  readonly hasAcceptedRoutes: () => boolean;
  readonly maxHoldMs: number;
  /** Sends what is due. */
  readonly run: () => void;
};

/**
 * Sends one Envoy the preferred form. After a NACK it falls back on the plain listeners, and retries with backoff. A
 * failed retry changes nothing, since Envoy keeps the listener that it has.
 */
export class PreferredListeners {
  readonly #options: PreferredListenerOptions;
  #failures = 0;
  #error: string | undefined;
  /** Set while a retry is scheduled. */
  #cancelDelay: (() => void) | undefined;
  /** The forms of route tables in each listener that the client has accepted. */
  readonly #forms = new Map<string, XdsResource["tableForms"]>();
  /** Set while a listener is held back. */
  #cancelHold: (() => void) | undefined;
  #isHoldOver = false;
  /** The preferred forms in the last response with listeners. */
  #sentPreferredVariants: readonly NonNullable<XdsResource["preferred"]>[] = [];

  constructor(options: PreferredListenerOptions) {
    this.#options = options;
  }

  /** Why the client cannot load the preferred form. It stays set through all retries, until one succeeds. */
  get error(): string | undefined {
    return this.#error;
  }

  /**
   * Whether the update of a running listener must wait, since a route table changes its form. Envoy starts to use a
   * listener even if it has rejected its routes, and all hosts then get 404. So the old form first tries the routes.
   */
  holds({ name, tableForms }: XdsResource): boolean {
    const { hasAcceptedRoutes, clock, maxHoldMs, run } = this.#options;
    const earlier = this.#forms.get(name);
    const isSwitch = tableForms?.entries().some(([chain, form]) => (earlier?.get(chain) ?? form) !== form);
    if (!isSwitch || this.#error !== undefined) return false;
    if (this.#isHoldOver || hasAcceptedRoutes()) {
      this.#cancelHold?.();
      this.#cancelHold = undefined;
      return false;
    }
    this.#cancelHold ??= clock.after(maxHoldMs, () => {
      [this.#cancelHold, this.#isHoldOver] = [undefined, true];
      run();
      this.#isHoldOver = false;
    });
    return true;
  }

  /** Call it with the listeners that the client has. */
  has(listeners: readonly XdsResource[]): void {
    for (const { name, tableForms } of listeners) this.#forms.set(name, tableForms);
  }

  isHolding(): boolean {
    return this.#cancelHold !== undefined && !this.#options.hasAcceptedRoutes();
  }

  /** The response in the form that this client should get. */
  apply(content: ResponseContent): ResponseContent {
    if (content.type !== "listener") return content;
    for (const name of content.removed) this.#forms.delete(name);
    this.#sentPreferredVariants = this.#cancelDelay
      ? []
      : content.resources.flatMap(({ preferred }) => preferred ?? []);
    if (this.#sentPreferredVariants.length === 0) return content;
    return { ...content, resources: content.resources.map((each) => ({ ...each, ...each.preferred })) };
  }

  /** Call it at a NACK of listeners. Returns true if their preferred form is the cause: they are then sent again. */
  fallsBack(error: string): boolean {
    if (!this.#sentPreferredVariants.some(({ cannotLoad }) => cannotLoad.test(error))) return false;
    const { clock, logger, resend } = this.#options;
    const envoyError = rejectionMessage(error);
    if (this.#failures === 0)
      logger.warn(
        { envoy: envoyError },
        "Envoy cannot load the module for split route tables; it gets whole tables until it can",
      );
    this.#setError(envoyError);
    this.#cancelDelay = clock.after(backoffDelay(this.#failures++, retryBackoff), () => {
      this.#cancelDelay = undefined;
      resend();
    });
    return true;
  }

  /** Call it when the client has accepted listeners. */
  accepted(): void {
    if (this.#sentPreferredVariants.length === 0) return;
    this.#failures = 0;
    this.#setError(undefined);
  }

  #setError(error: string | undefined): void {
    if (error === this.#error) return;
    this.#error = error;
    this.#options.onChange?.();
  }

  close(): void {
    this.#cancelHold?.();
    this.#cancelDelay?.();
  }
}
