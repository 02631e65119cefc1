import { type ConditionOptions, tellConditions } from "./conditions.ts";
import { tellFilterOrder } from "./filter-order.ts";
import type { Translated } from "./translate.ts";

/** Reports all problems that a translation shows. A warning that needs no files belongs in `gatewayapi/warnings`. */
export function tellTranslated(translated: Translated, options: ConditionOptions): void {
  tellConditions(translated, options);
  tellFilterOrder(translated, options);
}
