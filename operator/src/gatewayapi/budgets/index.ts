export { type Budgets, createBudgets, type NamespaceCost, withBudgetProblem } from "./budgets.ts";
export { weighRoutes } from "./weight.ts";
