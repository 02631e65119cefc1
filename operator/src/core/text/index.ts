export {
  limitAliases,
  type OffsetMessage,
  readYaml,
  type YamlDocument,
  type YamlOptions,
  type YamlPosition,
} from "./yaml-read.ts";
