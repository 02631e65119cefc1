import assert from "node:assert/strict";
import { type AddressList, parseRanges } from "../../core/ir/index.ts";
import { rangeVerdictsOf } from "./address-lists.ts";

const list = (
  action: AddressList["action"],
  ranges: readonly string[],
  except: readonly string[] = [],
): AddressList => ({
  origin: { kind: "HTTPFilter", namespace: "a", name: "a" },
  action,
  ranges: parseRanges(ranges),
  except: parseRanges(except),
});

const textsOf = (ranges: AddressList["ranges"]) =>
  ranges.map(({ address, prefixLength }) => `${address}/${prefixLength}`).filter((text) => !text.startsWith("::ffff"));

describe("rangeVerdictsOf", () => {
  it("gives each range once, with the verdict of all lists", () => {
    const { admitted, refused } = rangeVerdictsOf([
      list("allow", ["10.0.0.0/8", "2001:db8::/32"]),
      list("allow", ["10.9.9.9/8", "192.0.2.0/24", "2001:DB8:0::/32"]),
      list("deny", ["10.1.0.0/16"], ["10.1.2.3"]),
    ]);
    assert.deepEqual(textsOf(admitted), ["10.9.9.9/8", "2001:DB8:0::/32", "10.1.2.3/32"]);
    assert.deepEqual(textsOf(refused), ["0.0.0.0/0", "::/0", "192.0.2.0/24", "10.1.0.0/16"]);
  });

  it("has another version if only the refused ranges differ, so that Envoy drains the admitted connections", () => {
    const [before, after] = ["192.0.2.1", "192.0.2.2"].map((address) => rangeVerdictsOf([list("deny", [address])]));
    assert.deepEqual(before?.admitted, after?.admitted);
    assert.notEqual(before?.version, after?.version);
  });
});
