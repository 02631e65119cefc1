import type { ApiRequest, ApiServer } from "../../cluster/kubernetes/index.ts";
import { fieldsOf } from "../../core/lib/index.ts";

/** The kinds of the objects that the operator creates for itself. Those of a Gateway get their labels in `infra`. */
const ownKinds = /\/(clustertrustbundles|configmaps|gatewayclasses|leases|meshconfigs|pods|secrets)(\/[^/]+)?$/;

const writesWholeObject = ({ method, contentType }: ApiRequest): boolean =>
  method === "POST" || method === "PUT" || contentType === "application/apply-patch+yaml";

/** Adds labels to each object that the operator writes for itself. The object's own labels take precedence. */
export const withCommonLabels = (api: ApiServer, common: Readonly<Record<string, string>>): ApiServer => ({
  ...api,
  request: (request) => {
    if (!writesWholeObject(request) || !ownKinds.test(request.path)) return api.request(request);
    const body = fieldsOf(request.body);
    const metadata = fieldsOf(body["metadata"]);
    const labels = { ...common, ...fieldsOf(metadata["labels"]) };
    return api.request({ ...request, body: { ...body, metadata: { ...metadata, labels } } });
  },
});
