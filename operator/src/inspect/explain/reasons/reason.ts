/** What an access log says of the end of a request. What the log lacks is empty. */
export type RequestEnding = {
  readonly status: number;
  /** Envoy's RESPONSE_CODE_DETAILS. */
  readonly details: string;
  /** Envoy's RESPONSE_FLAGS, separated by commas. */
  readonly flags: string;
  /** Envoy's name of the route. */
  readonly route: string;
  readonly attempts?: number;
  /** Whether a `directResponse` or `fault` of the rule asks for the response. Only the configuration can tell. */
  readonly isStated?: boolean;
};

/** A reason why the gateway ends a request. Its texts are Markdown without links. */
export type Reason = {
  /** What has happened. */
  readonly text: string;
  /** The setting that decides it, if there is one. */
  readonly field?: string;
  readonly cure: string;
  /** The page of the reference that says more. */
  readonly page?: string;
  /** What the client gets. */
  readonly symptom: string;
  /** Envoy's details contain one of these. */
  readonly details: readonly string[];
  /** Distinguishes this reason from later ones with the same details. */
  readonly when?: (ending: RequestEnding) => boolean;
  /** Envoy's response flags. They decide only if the details do not. */
  readonly flags?: readonly string[];
  /** Set if the reason can also cut off a response that has begun. */
  readonly cuts?: true;
};

/** Reasons by their names. The first one that fits applies. */
export type Reasons = Readonly<Record<string, Reason>>;
