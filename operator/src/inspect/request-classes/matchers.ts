export {
  anyPathTest,
  conditionOfMatch,
  conditionOfPath,
  conditionOfRule,
  preflight,
} from "../../core/conditions/index.ts";
