import { isIP } from "node:net";

/** Whether the address is a wildcard for all addresses of the host. */
export const isAnyAddress = (address: string): boolean =>
  address === "0.0.0.0" || (isIP(address) === 6 && /^[0:]+$/.test(address));
