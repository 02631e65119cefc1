package v1

import "k8s.io/apimachinery/pkg/api/resource"

// The rules for sizes match the text first, because the API server takes minutes to parse a quantity with a huge exponent.

// HTTP2Settings configure HTTP/2 flow control, and the pings by which Envoy detects a dead connection.
//
// +kubebuilder:validation:XValidation:message="pingTimeout needs pingInterval",rule="!has(self.pingTimeout) || has(self.pingInterval)"
type HTTP2Settings struct {
	// StreamWindowSize is Envoy's flow-control window for each stream, from `64Ki` to `1Gi`. Each stream can take that much of
	// Envoy's memory. Default: `3Mi` for clients, and `512Ki` for backends.
	//
	// +optional
	// +kubebuilder:validation:XValidation:message="must be a size such as 1Mi, from 64Ki to 1Gi",rule="[type(self) == int ? double(self) : self.matches('^[0-9.]{1,12}[A-Za-z]{0,2}$') ? quantity(self).asApproximateFloat() : 0.0].all(bytes, bytes >= 65535.0 && bytes <= 1073741824.0)"
	StreamWindowSize *resource.Quantity `json:"streamWindowSize,omitempty"`

	// ConnectionWindowSize is the flow-control window for a whole connection. Default: `24Mi` for clients, and `1Gi` for
	// backends.
	//
	// +optional
	// +kubebuilder:validation:XValidation:message="must be a size such as 1Mi, from 64Ki to 1Gi",rule="[type(self) == int ? double(self) : self.matches('^[0-9.]{1,12}[A-Za-z]{0,2}$') ? quantity(self).asApproximateFloat() : 0.0].all(bytes, bytes >= 65535.0 && bytes <= 1073741824.0)"
	ConnectionWindowSize *resource.Quantity `json:"connectionWindowSize,omitempty"`

	// MaxConcurrentStreams limits concurrent requests on one connection. Default: 100 for clients, and 1024 for backends,
	// or fewer if their windows would fill more than half of the default `connectionWindowSize`.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65536
	MaxConcurrentStreams *int32 `json:"maxConcurrentStreams,omitempty"`

	// PingInterval is the time between pings on each connection, at least 1s. A gRPC server must permit pings that often.
	// Default: Envoy sends none.
	//
	// +optional
	// +kubebuilder:validation:XValidation:message="must be at least 1s",rule="duration(self) >= duration('1s')"
	PingInterval *Interval `json:"pingInterval,omitempty"`

	// PingTimeout closes a connection that is silent for this time after a ping. Default: 5s.
	//
	// +optional
	PingTimeout *Interval `json:"pingTimeout,omitempty"`
}
