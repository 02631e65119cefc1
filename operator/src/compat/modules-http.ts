// Keeps the released import path `modules/http` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type AddressRules,
  /** @deprecated */ interruptedDownloadFault as brokenOff,
  /** @deprecated */ createAddressGuard,
  /** @deprecated */ createHttpClient,
  /** @deprecated */ expectOk,
  /** @deprecated */ type HttpGetOptions as Get,
  /** @deprecated */ type HttpClient,
  /** @deprecated */ type HttpClientOptions,
  /** @deprecated */ type HttpRequest,
  /** @deprecated */ type HttpResponse,
  /** @deprecated */ readLimitedBody as readBody,
  /** @deprecated */ withRetries as retried,
  /** @deprecated */ type RetryContext as Retrying,
  /** @deprecated */ type Transport,
  /** @deprecated */ UnreachableFault,
  /** @deprecated */ type FixedUpstream as Via,
} from "../modules/http/index.ts";
