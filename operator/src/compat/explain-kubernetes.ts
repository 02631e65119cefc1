export {
  /** @deprecated */ readSnapshot,
  /** @deprecated */ type ClusterSnapshot as Snapshot,
  /** @deprecated */ standInsFor,
} from "../inspect/explain/kubernetes/index.ts";
