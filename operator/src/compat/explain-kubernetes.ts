export {
  /** @deprecated */ readSnapshot,
  /** @deprecated */ type Snapshot,
  /** @deprecated */ standInsFor,
} from "../inspect/explain/kubernetes/index.ts";
