export {
  conditionOfMatch,
  conditionOfPath,
  conditionOfRule,
  everyPath,
  preflight,
} from "../../core/conditions/index.ts";
