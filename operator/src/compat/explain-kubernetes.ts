// Keeps the released import path `explain/kubernetes` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ readSnapshot,
  /** @deprecated */ type ClusterSnapshot as Snapshot,
  /** @deprecated */ stubsForUnreadObjects as standInsFor,
} from "../inspect/explain/kubernetes/index.ts";
