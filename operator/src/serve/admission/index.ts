export { createChainFilterTracker } from "./chain-filters.ts";
export { createRegistration, type WebhookRegistration } from "./registration.ts";
export { createReviewer, type Reviewer } from "./reviewer.ts";
export { type AdmissionServer, createAdmissionServer, type ReviewOutcome } from "./server.ts";
export { createTrustedCredentials } from "./trusted-credentials.ts";
export { webhookConfigurationName, webhookServerName, webhookService } from "./webhook.ts";
export { createExtensionRoots } from "./extension-roots.ts";
