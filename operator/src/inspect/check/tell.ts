import { type ConditionOptions, tellConditions } from "./conditions.ts";
import { tellConnections } from "./connections.ts";
import { tellDeadEnds } from "./dead-ends.ts";
import { tellOpenDefaults } from "./default-gateways.ts";
import { tellUncopiedHeaders } from "./external-auth.ts";
import { tellFilterOrder } from "./filter-order.ts";
import { tellHostnames } from "./hostnames.ts";
import { tellLogins } from "./logins.ts";
import { tellMatches } from "./matches.ts";
import { tellMisreadExceptions, tellRuleMistakes } from "./rule-mistakes.ts";
import type { Translated } from "./translate.ts";

/** Reports all problems that a translation shows. */
export function tellTranslated(translated: Translated, options: ConditionOptions): void {
  const { assumed, reporter } = options;
  tellConditions(translated, options);
  tellHostnames(translated, assumed, reporter);
  tellDeadEnds(translated, assumed, reporter);
  tellRuleMistakes(translated, options);
  tellMisreadExceptions(translated, options);
  tellMatches(translated, reporter);
  tellLogins(translated, assumed, reporter);
  tellConnections(translated, reporter);
  tellUncopiedHeaders(translated, reporter);
  tellFilterOrder(translated, options);
  tellOpenDefaults(translated, reporter);
}
