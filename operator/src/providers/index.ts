export { createProviderClient, fetchProvider } from "./fetch-provider.ts";
export { createProviderStore, type ProviderCache, type ProviderStore } from "./store.ts";
