import { defaultHeapBytes } from "../../core/ir/index.ts";

/**
 * The part of the container's memory that is kept for this Node.js process, and for Envoy's memory outside its heap.
 */
const otherBytes = 160 * 2 ** 20;

/**
 * The heap size at which Envoy sheds load, so that the kernel does not kill the container. A `limitBytes` of 0 means
 * that the container has no limit.
 */
export const envoyHeapBytes = (limitBytes: number): number =>
  limitBytes === 0
    ? defaultHeapBytes
    : Math.floor(Math.min(defaultHeapBytes, Math.max(limitBytes - otherBytes, limitBytes / 4)));
