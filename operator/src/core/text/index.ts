export {
  limitAliases,
  type OffsetMessage,
  readYaml,
  type YamlPosition,
} from "./yaml-read.ts";
