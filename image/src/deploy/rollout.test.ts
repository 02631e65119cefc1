import assert from "node:assert/strict";
import type { Loader } from "./load.ts";
import { untilRolledOut } from "./rollout.ts";

describe("the wait for the operator's pods", () => {
  /** The pods are ready at the third look. */
  function wait(pods: string, loader?: Loader) {
    let looks = 0;
    const kubectl = ([command]: readonly string[]) =>
      command === "get" || ++looks === 3 ? Promise.resolve(pods) : Promise.reject(new Error("timed out"));
    return untilRolledOut(kubectl, { namespace: "edge", image: "localhost/operator:2", loader }, async (ms) =>
      pauses.push(ms),
    );
  }

  let pauses: number[];
  beforeEach(() => (pauses = []));

  it("waits out each step if kubectl fails at once", async () => {
    await wait("");
    assert.deepEqual(
      pauses.map((ms) => Math.ceil(ms / 5000)),
      [2, 2],
    );
  });

  it("fails at once if a node lacks the image that was loaded", async () => {
    for (const reason of ["ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull"])
      await assert.rejects(
        wait(`a localhost/operator:2 \nb localhost/operator:2 ${reason}\n`, "k3d"),
        /k3d reported no error, but has not loaded localhost\/operator:2 into the node b/,
      );
  });

  it("goes on beside the pods of an earlier failed load, and while a registry fails", async () => {
    await wait("a localhost/operator:1 ErrImagePull\nb localhost/operator:2 ContainerCreating\n", "minikube");
    await wait("a localhost/operator:2 ErrImagePull\n");
  });
});
