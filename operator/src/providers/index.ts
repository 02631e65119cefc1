export { clientFor, fetchProvider } from "./fetch-provider.ts";
export { createProviderStore, type ProviderMemory, type ProviderStore } from "./store.ts";
