import {
  apiFailure,
  type ApiResponse,
  ApiUnreachableError,
  isNamespaceTerminating,
  isSuccess,
} from "../../../kubernetes/index.ts";

/** The result of a request for one object. */
export type RequestResult =
  | { readonly kind: "done"; readonly object: unknown }
  /** The object has changed meanwhile. */
  | { readonly kind: "conflict" }
  | { readonly kind: "gone" }
  /** We lack permission, or the namespace is being deleted and nothing can be created in it. */
  | { readonly kind: "forbidden"; readonly message: string; readonly ofEndingNamespace: boolean }
  /** The server rejects the content. */
  | { readonly kind: "refused"; readonly message: string }
  /** The server failed for this object. */
  | { readonly kind: "failed"; readonly message: string }
  /** The server is unreachable, overloaded or starting. */
  | { readonly kind: "unavailable"; readonly message: string; readonly retryAfterMs?: number };

export async function classifyResponse(request: Promise<ApiResponse>): Promise<RequestResult> {
  let response: ApiResponse;
  try {
    response = await request;
  } catch (error) {
    if (!(error instanceof ApiUnreachableError)) throw error;
    return { kind: "unavailable", message: error.message };
  }
  if (isSuccess(response)) return { kind: "done", object: response.body };
  const message = apiFailure(response);
  switch (response.status) {
    case 404:
    case 410:
      return { kind: "gone" };
    case 409:
      return { kind: "conflict" };
    case 403:
      return { kind: "forbidden", message, ofEndingNamespace: isNamespaceTerminating(response) };
    // A 401 counts as unavailable too: it affects all objects, and the API client renews the credentials itself.
    case 401:
    case 429:
    case 502:
    case 503:
    case 504:
      return {
        kind: "unavailable",
        message,
        ...(response.retryAfterMs !== undefined && { retryAfterMs: response.retryAfterMs }),
      };
    default:
      return response.status >= 400 && response.status < 500
        ? { kind: "refused", message }
        : { kind: "failed", message };
  }
}

/** Whether a JSON patch failed because of one of its tests, which the server reports only with this message. */
export const isFailedPatchTest = (outcome: RequestResult): boolean =>
  outcome.kind === "refused" &&
  /^422 .*the server rejected our request due to an error in our request/.test(outcome.message);
