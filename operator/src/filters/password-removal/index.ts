// Removes `Authorization` if it has a password. A token there is meant for the backend, and stays.
import { type FilterReplay, headerOf } from "../../core/replay/index.ts";
import { buildScript, type Filter, luaFiles } from "../kit/index.ts";

const source = luaFiles("password-removal/remove.lua");

const replay: FilterReplay = (_, request) => {
  if (!/(?:^|,)\s*basic\s/i.test(headerOf(request, "authorization"))) return {};
  request.headers.delete("authorization");
  return { text: "removes the password, which may be that of a skipped login with forwardPassword: false" };
};

export const passwordRemoval: Filter = {
  name: "passwordRemoval",
  traits: { isInstant: true },
  build: () => ({ filters: [buildScript("remove_password", source)] }),
  replays: { remove_password: replay },
};
