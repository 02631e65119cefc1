// Keeps the released import path `text` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ readYaml,
  /** @deprecated */ type OffsetMessage as Remark,
  /** @deprecated */ type YamlPosition as Spot,
  /** @deprecated */ type YamlDocument,
  /** @deprecated */ type YamlOptions,
} from "../core/text/index.ts";
