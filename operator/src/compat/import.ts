export {
  /** @deprecated */ formatReport,
  /** @deprecated */ ImportError,
  /** @deprecated */ needsAttention,
  /** @deprecated */ parseInputs,
  /** @deprecated */ readCluster,
  /** @deprecated */ type Report,
  /** @deprecated */ type ReportFormat,
  /** @deprecated */ runImport,
  /** @deprecated */ runKeptProbes,
  /** @deprecated */ type RunOptions,
  /** @deprecated */ type Sources,
} from "../commands/import/index.ts";
