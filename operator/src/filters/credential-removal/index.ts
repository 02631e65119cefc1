// Removes a checked password or API key from a request, before it leaves the namespace of the filter that checked it.
import type { Origin } from "../../core/ir/index.ts";
import { type FilterReplay, splitPath } from "../../core/replay/index.ts";
import {
  buildRequestHeaderRemoval,
  buildScript,
  type CredentialPlaces,
  type FilterDefinition,
  luaFiles,
  luaFilterContextOf,
  removeCookies,
} from "../kit/index.ts";

const removeParametersScript = luaFiles("credential-removal/remove-parameters.lua");

const replayParameterRemoval: FilterReplay = (config, request) => {
  const names = Object.keys(luaFilterContextOf(config));
  const { path, query } = splitPath(request.path);
  const pairs = query === "" ? [] : query.slice(1).split("&");
  const kept = pairs.filter((pair) => !names.some((name) => new URLSearchParams(pair).has(name)));
  request.path = kept.length === 0 ? path : `${path}?${kept.join("&")}`;
  return kept.length < pairs.length ? { text: "removes the API key from the query" } : {};
};

export const credentialRemoval: FilterDefinition<CredentialPlaces & { readonly withholds: Origin }> = {
  name: "credentialRemoval",
  traits: { isInstant: true },
  build: ({ config: { headers, cookies = [], parameters = [] } }) => {
    const names = Object.fromEntries(parameters.map((name) => [name, true]));
    return {
      filters: [
        ...(headers.length > 0 ? [buildRequestHeaderRemoval(headers)] : []),
        ...(cookies.length > 0 ? [removeCookies(cookies.map((name) => `${name}=`))] : []),
        ...(parameters.length > 0 ? [buildScript("remove_parameters", removeParametersScript, names)] : []),
      ],
    };
  },
  withheldBy: ({ withholds }) => withholds,
  replays: { remove_parameters: replayParameterRemoval },
};
