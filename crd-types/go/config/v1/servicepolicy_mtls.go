package v1

import (
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

// MTLS makes pods and Gateways reach the Services' ports with mutual TLS. The called pod's node checks the caller, and runs
// the Service's filters. It needs the mesh, and is experimental.
type MTLS struct {
	// Plaintext says whether the pods also accept connections without mTLS, which bypass `callers` and the Service's filters.
	// Use `Allow` while you migrate clients from outside the mesh.
	//
	// +optional
	// +kubebuilder:default=Refuse
	// +kubebuilder:validation:Enum=Refuse;Allow
	Plaintext string `json:"plaintext,omitempty"`

	// Callers are the identities that may call. An empty list admits nobody. Default: every identity of the trust domain.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Callers []Caller `json:"callers,omitempty"`
}

// Caller is an identity that may call a Service.
//
// +kubebuilder:validation:XValidation:message="exactly the field that the type names must be set",rule="has(self.serviceAccount) == (self.type == 'ServiceAccount') && has(self.gateway) == (self.type == 'Gateway') && has(self.spiffe) == (self.type == 'SPIFFE')"
type Caller struct {
	// Type says which of the other fields is set.
	//
	// +required
	// +kubebuilder:validation:Enum=ServiceAccount;Gateway;SPIFFE
	Type string `json:"type"`

	// ServiceAccount admits the pods that run as this ServiceAccount.
	//
	// +optional
	ServiceAccount *CallingServiceAccount `json:"serviceAccount,omitempty"`

	// Gateway admits all requests and connections that this Gateway forwards, and the calls of its filters and health checks.
	//
	// +optional
	Gateway *CallingGateway `json:"gateway,omitempty"`

	// SPIFFE admits exactly this SPIFFE ID. The Envoy of a node makes its own calls as `spiffe://DOMAIN/node/NAME`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^spiffe://[a-z0-9._-]+(/[A-Za-z0-9._-]+)+$`
	SPIFFE *string `json:"spiffe,omitempty"`
}

// CallingServiceAccount names a ServiceAccount, or all ServiceAccounts of a namespace.
type CallingServiceAccount struct {
	// Namespace is its namespace. Default: that of the policy.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`

	// Name is its name, or `*` for all.
	//
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^(\*|[a-z0-9]([-a-z0-9.]*[a-z0-9])?)$`
	Name string `json:"name"`
}

// CallingGateway names a Gateway.
type CallingGateway struct {
	// Namespace is its namespace. Default: that of the policy.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`

	// Name is its name.
	//
	// +required
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	Name string `json:"name"`
}
