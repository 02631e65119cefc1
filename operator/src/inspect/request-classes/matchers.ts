export { conditionOfMatch, conditionOfPath, conditionOfRule, everyPath, preflight } from "../../access/index.ts";
