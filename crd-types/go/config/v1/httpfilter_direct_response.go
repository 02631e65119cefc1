package v1

import (
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

// DirectResponse returns a fixed response instead of calling a backend, after all guards have run.
//
// +kubebuilder:validation:XValidation:message="at most one of body and bodyFrom can be given",rule="!(has(self.body) && has(self.bodyFrom))"
type DirectResponse struct {
	// Status is the response's status code.
	//
	// +required
	// +kubebuilder:validation:Minimum=200
	// +kubebuilder:validation:Maximum=599
	Status int32 `json:"status"`

	// Body is text of at most 64 KiB. Variables are not expanded. Default: the response has no body.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	Body *string `json:"body,omitempty"`

	// BodyFrom is the entry of a ConfigMap with the body, of at most 64 KiB. It may be in `binaryData`.
	//
	// +optional
	BodyFrom *ConfigMapKeyReference `json:"bodyFrom,omitempty"`

	// ContentType is the media type of the body. Default: `text/plain; charset=utf-8`, or `application/octet-stream` for a body
	// that is not UTF-8 text.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^[-A-Za-z0-9.+_]+/[-A-Za-z0-9.+_]+( *;[ -~]*[!-~])?$`
	ContentType *string `json:"contentType,omitempty"`

	// Headers are additional response headers. Variables in their values are not expanded.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Headers []LiteralHeader `json:"headers,omitempty"`
}

// LiteralHeader is a header whose value is sent literally.
type LiteralHeader struct {
	// Name is its name.
	//
	// +required
	Name HeaderName `json:"name"`

	// Value is its value.
	//
	// +required
	// +kubebuilder:validation:MaxLength=4096
	// +kubebuilder:validation:Pattern=`^[!-~]([ -~]*[!-~])?$`
	Value string `json:"value"`
}

// ConfigMapKeyReference refers to an entry of a ConfigMap.
type ConfigMapKeyReference struct {
	// Kind is the kind of the object.
	//
	// +optional
	// +kubebuilder:default=ConfigMap
	// +kubebuilder:validation:Enum=ConfigMap
	Kind string `json:"kind,omitempty"`

	// Name is the name of the ConfigMap.
	//
	// +required
	Name ObjectName `json:"name"`

	// Namespace defaults to the HTTPFilter's namespace. Any other namespace needs a ReferenceGrant there.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`

	// Key is the ConfigMap's key.
	//
	// +required
	Key DataKey `json:"key"`
}
