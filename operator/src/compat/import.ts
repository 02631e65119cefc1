// Keeps the released import path `import` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ formatImportReport as formatReport,
  /** @deprecated */ ImportError,
  /** @deprecated */ needsAttention,
  /** @deprecated */ parseInputs,
  /** @deprecated */ readIngressNginxObjects as readCluster,
  /** @deprecated */ type ImportReport as Report,
  /** @deprecated */ type ReportFormat,
  /** @deprecated */ runImport,
  /** @deprecated */ replaySavedProbes as runKeptProbes,
  /** @deprecated */ type ImportRunOptions as RunOptions,
  /** @deprecated */ type ImportInput as Sources,
} from "../commands/import/index.ts";
