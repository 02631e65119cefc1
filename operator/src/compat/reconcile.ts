export {
  /** @deprecated */ type Answer,
  /** @deprecated */ createReconciler,
  /** @deprecated */ type EncodedResource,
  /** @deprecated */ type Publisher,
  /** @deprecated */ type Reconciler,
  /** @deprecated */ type ReconcilerOptions,
  /** @deprecated */ type ResourceChange,
  /** @deprecated */ type Round,
  /** @deprecated */ type SharedRejection,
} from "../serve/reconcile/index.ts";
export {
  /** @deprecated */ type Verdict,
} from "./lib.ts";
export {
  /** @deprecated Use `SharedRejection`. */
  type SharedRejection as SharedRefusal,
} from "../serve/reconcile/index.ts";
