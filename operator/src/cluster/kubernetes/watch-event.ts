import { isFields } from "../../core/lib/index.ts";
import type { ApiResponse } from "./api-server.ts";
import { isRawObject, type RawObject, resourceVersionOf } from "./raw-object.ts";

/** A line of a watch: https://kubernetes.io/docs/reference/using-api/api-concepts/#efficient-detection-of-changes */
export type WatchEvent =
  | { readonly kind: "present" | "gone"; readonly object: RawObject }
  /** There were no changes up to this version. */
  | { readonly kind: "bookmark"; readonly resourceVersion: string }
  /** The server ends the watch with a Status. */
  | { readonly kind: "error"; readonly response: ApiResponse }
  | { readonly kind: "unreadable"; readonly message: string };

export function parseWatchEvent(line: string, parse: (text: string) => unknown = JSON.parse): WatchEvent {
  const event = tryParse(line, parse);
  if (!isFields(event)) return { kind: "unreadable", message: "a line of the watch is not JSON" };
  const { type, object } = event;
  switch (type) {
    case "ADDED":
    case "MODIFIED":
      return isRawObject(object) ? { kind: "present", object } : missingMetadataEvent;
    case "DELETED":
      return isRawObject(object) ? { kind: "gone", object } : missingMetadataEvent;
    case "BOOKMARK": {
      const resourceVersion = resourceVersionOf(object);
      return resourceVersion === undefined ? missingMetadataEvent : { kind: "bookmark", resourceVersion };
    }
    case "ERROR":
      return { kind: "error", response: statusToResponse(object) };
    default:
      return { kind: "unreadable", message: `a line of the watch has the unknown type ${JSON.stringify(type)}` };
  }
}

const missingMetadataEvent: WatchEvent = {
  kind: "unreadable",
  message: "an object of the watch has no name or no resourceVersion",
};

function tryParse(text: string, parse: (text: string) => unknown): unknown {
  try {
    return parse(text);
  } catch {
    return undefined;
  }
}

function statusToResponse(status: unknown): ApiResponse {
  const fields = isFields(status) ? status : {};
  const code = typeof fields["code"] === "number" ? fields["code"] : 500;
  const details = isFields(fields["details"]) ? fields["details"] : {};
  const seconds = details["retryAfterSeconds"];
  return { status: code, body: status, ...(typeof seconds === "number" && { retryAfterMs: seconds * 1_000 }) };
}
