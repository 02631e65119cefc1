import { hash } from "node:crypto";
import { kinds } from "@gatewright/crd-types";
import { apiFailure, type ApiServer, isSuccess } from "../../../cluster/kubernetes/index.ts";
import { type Fields, fieldOf, fieldsOf, listOf, messageOf, textOf } from "../../../core/lib/index.ts";
import { isStoredKind } from "../../../core/store/index.ts";
import { HttpError } from "../http.ts";
import { inParallel } from "../in-parallel.ts";
import type { Authenticate, Viewer } from "../viewer.ts";
import { tokenAudience } from "./contract.ts";

const cacheTtlMs = 60_000;
/** The maximum number of pending TokenReviews. It needs a limit, since anyone who reaches the port can cause one. */
const maxPendingReviews = 16;
const maxViewers = 1_000;

type ReviewApi = Pick<ApiServer, "request">;

/** Asks the API server who has a token and what they may list, and caches the results for a minute. */
export function createAuthenticator(api: ReviewApi, nowMs: () => number = () => performance.now()): Authenticate {
  const viewersByTokenHash = new Map<string, { readonly viewer: Viewer; readonly untilMs: number }>();
  let pending = 0;
  return async (token) => {
    if (token === "") return undefined;
    for (const [key, { untilMs }] of viewersByTokenHash)
      if (untilMs <= nowMs() || viewersByTokenHash.size > maxViewers) viewersByTokenHash.delete(key);
    const key = hash("sha256", token);
    const found = viewersByTokenHash.get(key);
    if (found !== undefined) return found.viewer;
    if (pending >= maxPendingReviews) throw new HttpError(429, "too many tokens are being checked: try again");
    pending++;
    const user = await reviewToken(api, token).finally(() => pending--);
    if (user === undefined) return undefined;
    const viewer = createViewer(api, user);
    viewersByTokenHash.set(key, { viewer, untilMs: nowMs() + cacheTtlMs });
    return viewer;
  };
}

/**
 * Asks the API server whose token this is:
 * https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-review-v1/
 */
async function reviewToken(api: ReviewApi, token: string): Promise<Fields | undefined> {
  const ask = (spec: Fields) => createReview(api, "authentication.k8s.io", "TokenReview", spec);
  const defaultAudienceReview = await ask({ token });
  if (defaultAudienceReview["authenticated"] === true) return fieldsOf(defaultAudienceReview["user"]);
  const dashboardAudienceReview = await ask({ token, audiences: [tokenAudience] });
  return dashboardAudienceReview["authenticated"] === true &&
    listOf(dashboardAudienceReview["audiences"]).includes(tokenAudience)
    ? fieldsOf(dashboardAudienceReview["user"])
    : undefined;
}

function createViewer(api: ReviewApi, { username, uid, groups, extra }: Fields): Viewer {
  /** Whether the user may list a kind, by `kind namespace`. The empty namespace stands for all namespaces. */
  const rights = new Map<string, boolean>();

  async function fetchRight(right: string): Promise<void> {
    const [kind = "", namespace = ""] = right.split(" ");
    if (!isStoredKind(kind)) return void rights.set(right, false);
    const resourceAttributes = { verb: "list", group: kinds[kind].group, resource: kinds[kind].plural, namespace };
    const spec = { user: username, uid, groups, extra, resourceAttributes };
    rights.set(
      right,
      (await createReview(api, "authorization.k8s.io", "SubjectAccessReview", spec))["allowed"] === true,
    );
  }

  return {
    user: textOf(username),
    see: async (render) => {
      for (;;) {
        const uncachedRights = new Set<string>();
        const rendered = await render((kind, namespace) => {
          // Ask first for all namespaces, which needs only one review. If that is denied, ask for this namespace.
          const right = rights.get(`${kind} `) === false ? `${kind} ${namespace}` : `${kind} `;
          if (!rights.has(right)) uncachedRights.add(right);
          return rights.get(right) === true;
        });
        if (uncachedRights.size === 0) return rendered;
        await inParallel(uncachedRights, fetchRight);
      }
    },
  };
}

/** Asks the API server for a review of a token or of a user's rights, and resolves to the review's status. */
async function createReview(api: ReviewApi, group: string, kind: string, spec: Fields): Promise<Fields> {
  const fail = (why: string) => new HttpError(503, `the operator cannot create a ${kind}: ${why}`);
  const body = { apiVersion: `${group}/v1`, kind, spec };
  const response = await api
    .request({ method: "POST", path: `/apis/${group}/v1/${kind.toLowerCase()}s`, body, timeoutMs: 10_000 })
    .catch((error: unknown) => Promise.reject(fail(messageOf(error))));
  if (!isSuccess(response)) throw fail(apiFailure(response));
  return fieldsOf(fieldOf(response.body, "status"));
}
