import { ModuleFault } from "../fault.ts";

/** Limits the unpacked size of a download. Compressed data can expand a thousandfold. */
export class UnpackBudget {
  readonly #maxBytes: number;
  #left: number;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
    this.#left = maxBytes;
  }

  /** Throws if fewer bytes remain. */
  expect(bytes: number): void {
    if (bytes > this.#left)
      throw new ModuleFault("TooLarge", `the module has more than ${this.#maxBytes} bytes when it is unpacked`);
  }

  spend(bytes: number): void {
    this.expect(bytes);
    this.#left -= bytes;
  }
}
