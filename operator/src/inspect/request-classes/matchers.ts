export { conditionOfMatch, conditionOfPath, conditionOfRule, everyPath, preflight } from "../../filters/index.ts";
