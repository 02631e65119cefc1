export { type Budgets, createBudgets, type NamespaceCost, withExcess } from "./budgets.ts";
