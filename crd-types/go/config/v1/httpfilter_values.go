package v1

import (
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

// ValueFrom fills a field of the configuration with a value of a Secret or ConfigMap.
type ValueFrom struct {
	// Field is the path of the field in the configuration, for example `users.inlineString` or `credentials[0].key`.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_]*(\.[A-Za-z_][A-Za-z0-9_-]*|\[[0-9]+\])*$`
	Field string `json:"field"`

	KeyReference `json:",inline"`
}

// SecretReference refers to a Secret.
type SecretReference struct {
	// Name is the name of the Secret.
	//
	// +required
	Name ObjectName `json:"name"`

	// Namespace defaults to the HTTPFilter's namespace. Any other namespace needs a ReferenceGrant there.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`
}

// SecretKeyReference refers to an entry of a Secret.
type SecretKeyReference struct {
	SecretReference `json:",inline"`

	// Key is the Secret's key.
	//
	// +optional
	// +kubebuilder:default=".htpasswd"
	Key DataKey `json:"key,omitempty"`
}

// KeyReference refers to an entry of a Secret or ConfigMap.
type KeyReference struct {
	// Kind is the kind of the object.
	//
	// +optional
	// +kubebuilder:default=Secret
	Kind ValueSourceKind `json:"kind,omitempty"`

	// Name is the name of the object.
	//
	// +required
	Name ObjectName `json:"name"`

	// Namespace defaults to the HTTPFilter's namespace. Any other namespace needs a ReferenceGrant there.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`

	// Key is the entry's key.
	//
	// +required
	Key DataKey `json:"key"`
}

// ValueSourceKind is a kind of object that holds values.
//
// +kubebuilder:validation:Enum=Secret;ConfigMap
type ValueSourceKind string

const (
	// ValueSourceKindSecret is a Secret.
	ValueSourceKindSecret ValueSourceKind = "Secret"
	// ValueSourceKindConfigMap is a ConfigMap.
	ValueSourceKindConfigMap ValueSourceKind = "ConfigMap"
)

// DataKey is the name of an entry of a Secret or ConfigMap.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=253
// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]+$`
type DataKey string

// HeaderName is the name of a header.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=256
// +kubebuilder:validation:Pattern=`^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$`
type HeaderName string
