package v1

import gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

// BackendCredential adds a credential to the requests that rules forward to a backend. It replaces what the client sent in
// that header.
//
// +kubebuilder:validation:XValidation:message="exactly one of header and oauth2 is needed",rule="has(self.header) != has(self.oauth2)"
type BackendCredential struct {
	// Header sends a value from a Secret in a header.
	//
	// +optional
	Header *CredentialHeader `json:"header,omitempty"`

	// OAuth2 gets tokens by the client credentials grant, and sends them in the header `Authorization`.
	//
	// +optional
	OAuth2 *ClientCredentials `json:"oauth2,omitempty"`
}

// CredentialHeader sends a value from a Secret in a header.
type CredentialHeader struct {
	// Name is the name of the header.
	//
	// +optional
	// +kubebuilder:default=Authorization
	Name HeaderName `json:"name,omitempty"`

	// Prefix comes before the value, for example `Bearer ` with its space.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^[!-~][ -~]*$`
	Prefix *string `json:"prefix,omitempty"`

	// ValueFrom selects the Secret's entry. Surrounding whitespace is trimmed.
	//
	// +required
	ValueFrom SecretEntryReference `json:"valueFrom"`
}

// SecretEntryReference refers to an entry of a Secret.
type SecretEntryReference struct {
	SecretReference `json:",inline"`

	// Key is the Secret's key.
	//
	// +required
	Key DataKey `json:"key"`
}

// ClientCredentials gets tokens from an OAuth 2.0 server.
//
// +kubebuilder:validation:XValidation:message="caFrom and backendRef cannot be combined; a Service gets its CAs from a BackendTLSPolicy",rule="!(has(self.caFrom) && has(self.backendRef))"
type ClientCredentials struct {
	// TokenEndpoint is where Envoy gets tokens.
	//
	// +required
	TokenEndpoint ProviderEndpoint `json:"tokenEndpoint"`

	// BackendRef is the Service of an in-cluster token server. Calls go to it regardless of the host in `tokenEndpoint`, with
	// TLS if it has a BackendTLSPolicy.
	//
	// +optional
	BackendRef *gatewayv1.BackendObjectReference `json:"backendRef,omitempty"`

	// CAFrom is the ConfigMap or Secret with the CAs of a server without `backendRef`, in PEM. They replace the public CAs. (In
	// `jwt` and `oidc`, the operator trusts both.)
	//
	// +optional
	CAFrom *KeyReference `json:"caFrom,omitempty"`

	// ClientID is the OAuth client ID.
	//
	// +required
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^[!-~]+$`
	ClientID string `json:"clientID"`

	// ClientSecretFrom is the Secret with the client secret.
	//
	// +required
	ClientSecretFrom ClientSecretReference `json:"clientSecretFrom"`

	// Scopes are the scopes to ask for.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=256
	// +kubebuilder:validation:items:Pattern=`^[!#-\[\]-~]+$`
	Scopes []string `json:"scopes,omitempty"`

	// Parameters are additional parameters of the token request, such as `audience` or `resource`.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Parameters []TokenParameter `json:"parameters,omitempty"`
}

// TokenParameter is a parameter of the token request.
type TokenParameter struct {
	// Name is its name.
	//
	// +required
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[-._A-Za-z0-9]+$`
	Name string `json:"name"`

	// Value is its value.
	//
	// +required
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^[ -~]+$`
	Value string `json:"value"`
}
