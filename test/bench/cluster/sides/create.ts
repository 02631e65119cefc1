import type { Product } from "../product.ts";
import { createEnvoyGateway } from "./envoy-gateway.ts";
import { createNull } from "./null.ts";
import { createOurs } from "./ours.ts";
import type { Side, SideName } from "./side.ts";
import { createTraefik } from "./traefik.ts";

export type SideOptions = {
  /** Default: the sources of this checkout. */
  readonly product?: Product;
  /** Flags of Node for our operator. */
  readonly nodeFlags: readonly string[];
  readonly report: (line: string) => void;
};

/** Builds the implementation if necessary. */
export async function createSide(name: SideName, { product, nodeFlags, report }: SideOptions): Promise<Side> {
  switch (name) {
    case "ours":
      return createOurs({ nodeFlags, ...(product !== undefined && { product }) });
    case "envoy-gateway":
      return await createEnvoyGateway(report);
    case "null":
      return createNull(product);
    case "traefik":
      return await createTraefik();
  }
}
