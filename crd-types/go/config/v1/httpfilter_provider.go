package v1

import gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

// KeySource says how the operator fetches the public keys of a provider.
type KeySource struct {
	// KeysURL is the URL of the provider's public keys, a JSON Web Key Set. Default: the `jwks_uri` in the issuer's
	// discovery document, at `/.well-known/openid-configuration`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^https?://[!-~]+$`
	KeysURL *string `json:"keysURL,omitempty"`

	// BackendRef is the Service of an in-cluster provider. All calls go to it regardless of the host in their URLs, with TLS if
	// it has a BackendTLSPolicy.
	//
	// +optional
	BackendRef *gatewayv1.BackendObjectReference `json:"backendRef,omitempty"`

	// CAFrom is the ConfigMap or Secret with the CAs of a provider without backendRef, in PEM. The operator trusts them and the
	// public CAs. Envoy's own calls trust only these CAs, as in `backendCredential`.
	//
	// +optional
	CAFrom *KeyReference `json:"caFrom,omitempty"`

	// RefreshInterval is how often the keys are fetched, at least 1s. Default: 5m.
	//
	// +optional
	RefreshInterval *gatewayv1.Duration `json:"refreshInterval,omitempty"`

	// MaxKeyAge is how long after the last successful fetch the keys stay in use. Default: 24h.
	//
	// +optional
	MaxKeyAge *gatewayv1.Duration `json:"maxKeyAge,omitempty"`
}
