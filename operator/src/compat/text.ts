export {
  /** @deprecated */ readYaml,
  /** @deprecated */ type OffsetMessage as Remark,
  /** @deprecated */ type Spot,
  /** @deprecated */ type YamlDocument,
  /** @deprecated */ type YamlOptions,
} from "../core/text/index.ts";
