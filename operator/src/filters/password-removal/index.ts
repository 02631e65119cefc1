// Removes Basic credentials from a request that may have skipped a `basicAuth` that withholds its password. A token in
// `Authorization` is meant for the backend, and stays.
import { hash } from "node:crypto";
import { fromBinary } from "@bufbuild/protobuf";
import { BasicAuthSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/basic_auth/v3/basic_auth_pb";
import type { ExtensionConfig, Origin } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { type FilterReplay, headerOf } from "../../core/replay/index.ts";
import { buildScript, type FilterDefinition, luaFiles } from "../kit/index.ts";

const removeAnyPasswordScript = luaFiles("password-removal/remove.lua");
const removeKnownUsersScript = luaFiles("kit/sha256.lua", "password-removal/remove-own.lua");

/** The names of a `basicAuth`'s users come from a Secret, so the script gets only their digests. */
export const digestsOfUsers = memoize(({ value }: ExtensionConfig): readonly string[] =>
  String(fromBinary(BasicAuthSchema, value).users?.specifier.value)
    .split("\n")
    .map((line) => hash("sha256", line.replace(/:.*/, ""))),
);

const hasPassword = (request: Parameters<FilterReplay>[1]) =>
  /(?:^|,)\s*basic\s/i.test(headerOf(request, "authorization"));

const replayAnyPasswordRemoval: FilterReplay = (_, request) => {
  if (!hasPassword(request)) return {};
  request.headers.delete("authorization");
  return { text: "removes the password, which may belong to a skipped basicAuth with forwardPassword: false" };
};

// `explain` must not reveal who the users are.
const replayKnownUserRemoval: FilterReplay = (_, request) => {
  if (!hasPassword(request)) return {};
  request.unsettled.add("authorization");
  return { text: "removes the password if a basicAuth that does not forward it here knows its user" };
};

/** With `users`, only the passwords of those users are removed. */
export const passwordRemoval: FilterDefinition<{ readonly users?: readonly string[]; readonly withholds?: Origin }> = {
  name: "passwordRemoval",
  traits: { isInstant: true },
  build: ({ config: { users } }) => ({
    filters: [
      users
        ? buildScript(
            "remove_own_password",
            removeKnownUsersScript,
            Object.fromEntries(users.map((each) => [each, true])),
          )
        : buildScript("remove_password", removeAnyPasswordScript),
    ],
  }),
  withheldBy: ({ withholds }) => withholds,
  replays: { remove_password: replayAnyPasswordRemoval, remove_own_password: replayKnownUserRemoval },
};
