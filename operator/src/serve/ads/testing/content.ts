import { createHash } from "node:crypto";
import type { XdsResource } from "../resource.ts";
import { type ResourceType, typeTraits } from "../resource-types.ts";

/** The content of test resources, in place of Envoy's messages: as much as the order of responses depends on. */
export type TestContent = {
  /** Set if the client rejects this content. */
  readonly bad?: boolean;
  /** Clusters that a route table or virtual host routes to. */
  readonly clusters?: readonly string[];
  /** The route table that a listener uses. */
  readonly route?: string;
  /** The route table gets its virtual hosts by VHDS. */
  readonly vhds?: boolean;
  /** The domain of a virtual host, which must be unique in its table. */
  readonly domain?: string;
  /** Distinguishes the contents of resources with different names. */
  readonly name?: string;
  /** Distinguishes contents that are otherwise equal. */
  readonly edition?: number;
};

export function makeResource(type: ResourceType, name: string, content: TestContent = {}): XdsResource {
  const body = Buffer.from(JSON.stringify(content));
  const version = createHash("sha256").update(body).digest("base64url").slice(0, 8);
  return { name, version, typeUrl: typeTraits[type].typeUrl, body };
}

export function readContent(body: Uint8Array): TestContent {
  const content: TestContent = JSON.parse(Buffer.from(body).toString());
  return content;
}
