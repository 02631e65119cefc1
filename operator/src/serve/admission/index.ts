export { createChainFilterTracker } from "./chain-filters.ts";
export { createRegistration } from "./registration.ts";
export { createReviewer } from "./reviewer.ts";
export { createAdmissionServer, type ReviewOutcome } from "./server.ts";
export { createTrustedCredentials } from "./trusted-credentials.ts";
export { webhookConfigurationName, webhookServerName, webhookService } from "./webhook.ts";
export { createExtensionRoots } from "./extension-roots.ts";
