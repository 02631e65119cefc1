// Keeps the released import path `admission` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type AdmissionServer,
  /** @deprecated */ webhookConfigurationName as configurationName,
  /** @deprecated */ createAdmissionServer,
  /** @deprecated */ createChainFilterTracker as createChainFilters,
  /** @deprecated */ createExtensionRoots,
  /** @deprecated */ createRegistration,
  /** @deprecated */ createReviewer,
  /** @deprecated */ createTrustedCredentials,
  /** @deprecated */ type WebhookRegistration as Registration,
  /** @deprecated */ type Reviewer,
  /** @deprecated */ type ReviewOutcome,
  /** @deprecated */ webhookServerName as serverNameIn,
  /** @deprecated */ webhookService as service,
} from "../serve/admission/index.ts";
