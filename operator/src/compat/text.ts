export {
  /** @deprecated */ readYaml,
  /** @deprecated */ type Remark,
  /** @deprecated */ type Spot,
  /** @deprecated */ type YamlDocument,
  /** @deprecated */ type YamlOptions,
} from "../core/text/index.ts";
