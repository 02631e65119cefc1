import { acknowledgeAnnotation } from "@gatewright/crd-types/internal";
import { fieldsOf, isFields } from "../../../operator/src/core/lib/index.ts";
import { parseDocuments } from "../../support/golden.ts";

/** The manifests with an annotation that acknowledges these rules, on all objects or on those of this name. */
export const acknowledging = (text: string, rules: string, name?: string): string =>
  parseDocuments(text)
    .filter(isFields)
    .map((each) => {
      const metadata = fieldsOf(each["metadata"]);
      if (name !== undefined && metadata["name"] !== name) return JSON.stringify(each);
      const annotations = { ...fieldsOf(metadata["annotations"]), [acknowledgeAnnotation]: rules };
      return JSON.stringify({ ...each, metadata: { ...metadata, annotations } });
    })
    .join("\n---\n");
