export type * from "./explanation.ts";
export {
  type ObjectQuestion,
  parseQuestion,
  type Question,
  type QuestionOptions,
  readQuestion,
  type RequestQuestion,
} from "./question.ts";
export type { Invalid } from "./target.ts";
export type { ExplainOptions, Tables } from "./context.ts";
export { filtersOf, sharesOf } from "./destinations.ts";
export { explain } from "./explain.ts";
export { formatExplanation, formatLine } from "./text.ts";
export { type Case, caseOfLog, type CaseOptions, parseCases } from "./cases.ts";
export { agreesWithLog, expectationProblem, isSameOutcome } from "./outcome.ts";
export { hostsNeededBy } from "./request.ts";
export { type Logged, readLogLine } from "./access-log.ts";
export { explainLogged } from "./logged.ts";
export { findReason } from "./reasons/index.ts";
export { sendRequest } from "./send.ts";
export { type Ask, type CaseResult, formatResult, runCase } from "./suite.ts";
// The engine of `explain`, exported for the folders that analyze whole classes of requests.
export { clusterTitle } from "./backends.ts";
export { refOf, sentTo } from "./context.ts";
export { refOfListener } from "./entry.ts";
export { connectionWinner, labelOf } from "./lost.ts";
export { problemsOfRule, routeKeyOf, rulesAtGateway } from "./problems.ts";
export {
  arrive,
  findMismatch,
  followRoute,
  handlerOf,
  readListener,
  readRouteTable,
  readVirtualHost,
  selectRoute,
} from "./replay/index.ts";
