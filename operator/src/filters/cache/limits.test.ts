import assert from "node:assert/strict";
import { cacheLimitsIn } from "./limits.ts";

const mebibyte = 1024 ** 2;

describe("cacheLimitsIn()", () => {
  for (const [cache, sizes, wrong] of [
    [{}, [32, 1], []],
    [{ maxSize: "1Mi" }, [1, 0.5], []],
    [{ maxSize: "1Gi", maxResponseSize: "8388608" }, [1024, 8], []],
    [{ maxSize: "100m" }, [32, 1], ["cache.maxSize"]],
    [{ maxSize: "2Gi" }, [32, 1], ["cache.maxSize"]],
    [{ maxResponseSize: "17Mi" }, [32, 1], ["cache.maxResponseSize"]],
    [{ maxSize: "-1", maxResponseSize: "0" }, [32, 1], ["cache.maxSize", "cache.maxResponseSize"]],
  ] as const)
    it(`takes ${JSON.stringify(cache)} as ${sizes.join(" and ")} MiB`, () => {
      const { settings: limits, problems } = cacheLimitsIn({ cache });
      assert.deepEqual([limits.maxBytes / mebibyte, limits.maxBodyBytes / mebibyte], sizes);
      assert.deepEqual(
        problems.map(({ field }) => field),
        wrong,
      );
    });
});
