import assert from "node:assert/strict";
import type { FailoverMember } from "../../core/ir/index.ts";
import { memberFilters } from "./members.ts";

const namesFor = (member: Partial<FailoverMember>) =>
  memberFilters([{ cluster: "standby", label: "standby", ...member }], () => []).map(({ name }) => name);

describe("the filters for the members of a failover", () => {
  it("switch the host for a member that has its own", () => {
    assert.ok(namesFor({ host: "standby.example.com" }).includes("gatewright.switch_member"));
  });

  it("are left out if no member needs one", () => assert.deepEqual(namesFor({}), []));
});
