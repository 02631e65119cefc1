package v1

// BackendPolicy says which backends routes may have, and how Envoys connect to them.
type BackendPolicy struct {
	// ExternalNames says whether routes may have Services of type ExternalName as backends.
	//
	// +optional
	// +kubebuilder:default=Allow
	ExternalNames ExternalNamePolicy `json:"externalNames,omitempty"`

	// UnverifiedTLS says whether ServicePolicies may use TLS without verifying certificates. Default: Deny.
	//
	// +optional
	// +kubebuilder:validation:Enum=Allow;Deny
	UnverifiedTLS string `json:"unverifiedTLS,omitempty"`

	// IdleTimeout closes an HTTP connection to a backend after this time without a request. It should be shorter than the idle
	// timeout of backends: a request fails if the backend closes its connection just then. 0s disables it. Default: 900ms.
	//
	// +optional
	IdleTimeout *Duration `json:"idleTimeout,omitempty"`
}

// ExternalNamePolicy says whether routes may have Services of type ExternalName as backends.
//
// +kubebuilder:validation:Enum=Allow;Deny
type ExternalNamePolicy string

const (
	// ExternalNamePolicyAllow allows them, except names inside the cluster, localhost and link-local addresses.
	ExternalNamePolicyAllow ExternalNamePolicy = "Allow"
	// ExternalNamePolicyDeny rejects them: requests to such a backend get 500.
	ExternalNamePolicyDeny ExternalNamePolicy = "Deny"
)
