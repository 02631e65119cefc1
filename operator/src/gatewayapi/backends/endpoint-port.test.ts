import assert from "node:assert/strict";
import type { ServicePort } from "@gatewright/crd-types/core/v1";
import { findSlicePort, portSource } from "./endpoint-port.ts";

/** The ports of a Service as names with their `targetPort`, those of its slice, and the number that each of the first gets. */
type Case = readonly [
  service: Readonly<Record<string, string | number>>,
  slice: Readonly<Record<string, number>>,
  found: readonly (number | undefined)[],
];

const cases: Readonly<Record<string, Case>> = {
  "a renamed port": [{ web: 8000 }, { http: 8000 }, [8000]],
  "a removed name": [{ "": 8000 }, { http: 8000 }, [8000]],
  "a renamed port with a named target": [{ web: "app" }, { http: 8000 }, [8000]],
  "an added name with a named target": [{ web: "app" }, { "": 8000 }, [8000]],
  "a removed name with a named target": [{ "": "app" }, { http: 8000 }, [8000]],
  "one renamed port among others": [{ web: "app", admin: "adm" }, { admin: 9000, http: 8000 }, [8000, 9000]],
  "two renamed ports": [{ a: "app", b: 9000 }, { admin: 9000, http: 8000 }, [8000, 9000]],
  "ports that were named after their targets": [{ a: "http", b: "admin" }, { admin: 9000, http: 8000 }, [8000, 9000]],
  "swapped names": [{ admin: 8000, http: 9000 }, { http: 8000, admin: 9000 }, [8000, 9000]],
  "a changed target": [{ http: 8001 }, { http: 8000 }, [8000]],
  "no guess between two named targets": [{ a: "x", b: "y" }, { http: 8000 }, [undefined, undefined]],
  "no other port for a target that the pods lack": [{ web: "x", admin: "y" }, { admin: 9000 }, [undefined, 9000]],
  "no other port of the same number": [{ web: 9000, admin: 9000 }, { admin: 9000 }, [undefined, 9000]],
};

describe("findSlicePort() while a slice lags behind its Service", () => {
  for (const [title, [service, slice, found]] of Object.entries(cases))
    it(`handles ${title}`, () => {
      const ports = Object.entries(service).map(
        ([name, targetPort], port): ServicePort => ({ name, port, targetPort }),
      );
      const listed = Object.entries(slice).map(([name, port]) => ({ name, port }));
      assert.deepEqual(
        ports.map((port) => findSlicePort(listed, portSource(port, "TCP", ports))),
        found,
      );
    });
});
