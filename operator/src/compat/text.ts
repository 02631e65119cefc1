export {
  /** @deprecated */ readYaml,
  /** @deprecated */ type OffsetMessage as Remark,
  /** @deprecated */ type YamlPosition as Spot,
  /** @deprecated */ type YamlDocument,
  /** @deprecated */ type YamlOptions,
} from "../core/text/index.ts";
