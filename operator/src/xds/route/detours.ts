import type { Route } from "../../core/ir/index.ts";
import { whosePath } from "../../filters/index.ts";
import { buildMatch } from "./match.ts";
import { answering, type RouteInit } from "./route-init.ts";

/** The routes that refuse the requests which a rule would rewrite to guarded paths: gatewayapi/routes/detours.ts */
export const refuseDetours = ({ match, detours = [] }: Route): readonly RouteInit[] =>
  detours.flatMap(({ refused }) => {
    if (refused === undefined) return [];
    const both = buildMatch({
      ...refused,
      ...match,
      headers: [...match.headers, ...refused.headers],
      queryParams: [...match.queryParams, ...refused.queryParams],
    });
    return answering("guarded-rewrite", whosePath(both, refused.path.value), 403);
  });
