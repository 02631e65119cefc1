/** A server's certificate and the CAs that it trusts, all PEM. */
type TlsMaterial = {
  readonly certificate: string;
  readonly privateKey: { readonly reveal: () => string };
  /** Every client needs a certificate signed by one of these. */
  readonly authorities: string;
};

export type TlsCredentials = {
  readonly material: () => TlsMaterial;
  /**
   * Calls `listener` when the material has changed, which affects only new connections. Returns a function that
   * unsubscribes.
   */
  readonly onChange: (listener: () => void) => () => void;
};
