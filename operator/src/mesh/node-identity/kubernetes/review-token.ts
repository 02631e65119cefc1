import { isMeshProxy } from "../../../cluster/discovery/index.ts";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../../cluster/kubernetes/index.ts";
import { fieldOf, fieldsOf, listOf, type Sensitive, textOf } from "../../../core/lib/index.ts";

/**
 * The audience of the token that the charts give the mesh's pods. The API server does not accept such a token, and we
 * accept none that is meant for the API server.
 */
const audience = "gatewright.dev/node";
const timeoutMs = 4_000;

export type TokenOwner =
  { readonly kind: "node"; readonly name: string } | { readonly kind: "refused"; readonly message: string };

const refused = (message: string): TokenOwner => ({ kind: "refused", message });

/**
 * The node of the pod that a token is bound to, if that is a proxy of the mesh in `namespace`. A kubelet gets tokens
 * only for its own pods. Throws if the API server gives no verdict.
 * https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin/#bound-service-account-tokens
 */
export async function reviewToken(
  api: Pick<ApiServer, "request">,
  namespace: string,
  token: Sensitive,
): Promise<TokenOwner> {
  const spec = { token: token.reveal(), audiences: [audience] };
  const review = await api.request({
    method: "POST",
    path: "/apis/authentication.k8s.io/v1/tokenreviews",
    body: { apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", spec },
    timeoutMs,
  });
  if (!isSuccess(review)) throw new Error(`the operator cannot create a TokenReview: ${apiFailure(review)}`);
  const { authenticated, audiences, user, error } = fieldsOf(fieldOf(review.body, "status"));
  if (authenticated !== true || !listOf(audiences).includes(audience))
    return refused(`the token is not valid for the audience ${audience}${error ? `: ${textOf(error)}` : ""}`);

  const username = textOf(fieldOf(user, "username"));
  if (!username.startsWith(`system:serviceaccount:${namespace}:`))
    return refused(`the token is that of ${username}, not of a ServiceAccount in the namespace ${namespace}`);
  const claim = (key: string) =>
    textOf(listOf(fieldOf(fieldOf(user, "extra"), `authentication.kubernetes.io/${key}`))[0]);
  const name = claim("pod-name");
  if (name === "") return refused("the token is not bound to a pod");

  // The token also names the node, but only the pod says whether it runs the mesh.
  const path = resourcePath({ group: "", version: "v1", plural: "pods", namespace, name });
  const found = await api.request({ method: "GET", path, timeoutMs });
  if (!isSuccess(found) && found.status !== 404)
    throw new Error(`the operator cannot read Pod ${namespace}/${name}: ${apiFailure(found)}`);
  const metadata = fieldOf(found.body, "metadata");
  if (fieldOf(metadata, "uid") !== claim("pod-uid")) return refused(`the token's Pod ${namespace}/${name} is gone`);
  const node = textOf(fieldOf(fieldOf(found.body, "spec"), "nodeName"));
  return node !== "" && isMeshProxy(fieldsOf(fieldOf(metadata, "labels")))
    ? { kind: "node", name: node }
    : refused(`the token's Pod ${namespace}/${name} does not run the mesh on a node`);
}
