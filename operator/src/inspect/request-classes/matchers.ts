export {
  anyPathTest,
  conditionOfMatch,
  conditionOfPath,
  conditionOfRule,
  corsPreflightCondition,
} from "../../core/conditions/index.ts";
