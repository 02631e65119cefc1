import assert from "node:assert/strict";
import { ImageError, NoDebianError } from "../image-error.ts";
import { mirrorOf, parseAptIndexTargets } from "./mirror.ts";

const apt = () => ({ debian: "http://apt.test/debian/", "debian-security": "http://apt.test/security/" });

describe("the mirror of Debian's packages", () => {
  it("comes from the option, the environment or apt, in this order", () => {
    const env = { GATEWRIGHT_DEBIAN_MIRROR: "https://env.test/debian" };
    assert.equal(mirrorOf("debian", { debian: "https://given.test/debian/" }, env, apt), "https://given.test/debian");
    assert.equal(mirrorOf("debian", {}, env, apt), "https://env.test/debian");
    assert.equal(mirrorOf("debian", {}, {}, apt), "http://apt.test/debian");
    assert.equal(mirrorOf("debian-security", {}, env, apt), "http://apt.test/security");
  });

  it("has the security updates beside it, unless another is known", () =>
    assert.equal(
      mirrorOf("debian-security", { debian: "http://a.test/debian/" }, {}, () => ({})),
      "http://a.test/debian-security",
    ));

  it("must be a known HTTP URL", () => {
    assert.throws(() => mirrorOf("debian-security", {}, {}, () => ({})), NoDebianError);
    assert.throws(() => mirrorOf("debian", { debian: "file:/srv/debian" }, {}, apt), ImageError);
  });

  it("is found among apt's sources", () => {
    const text = [
      "Other Packages bookworm https://other.test/",
      "Debian Packages bookworm mirror+file:/etc/apt/mirrors/debian.list/",
      "Debian Translations bookworm http://one.test/debian/",
      "Debian Packages bookworm-security http://one.test/security/",
      "Debian Packages bookworm http://one.test/debian/",
      "Debian Packages bookworm-backports http://two.test/debian/",
      " Packages  ",
      "",
    ].join("\n");
    assert.deepEqual(parseAptIndexTargets(text), {
      debian: "http://one.test/debian/",
      "debian-security": "http://one.test/security/",
    });
    assert.deepEqual(parseAptIndexTargets(""), {});
  });
});
