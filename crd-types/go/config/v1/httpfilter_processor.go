package v1

import "k8s.io/apimachinery/pkg/api/resource"

// ExternalProcessor lets a gRPC server read and change requests and responses, or respond itself. The server implements
// Envoy's `envoy.service.ext_proc.v3.ExternalProcessor`.
type ExternalProcessor struct {
	// BackendRef is the server.
	//
	// +required
	BackendRef ServiceReference `json:"backendRef"`

	// Request says what the server gets of each request. Default: the headers.
	//
	// +optional
	Request *ProcessedParts `json:"request,omitempty"`

	// Response says what the server gets of each response. Default: the headers.
	//
	// +optional
	Response *ProcessedParts `json:"response,omitempty"`

	// BufferSize is the largest `Buffered` body, from `256Ki` to `64Mi`. Each request in progress can take that much of Envoy's
	// memory. Default: `256Ki`.
	//
	// +optional
	BufferSize *resource.Quantity `json:"bufferSize,omitempty"`

	// Timeout is how long Envoy waits for each reply from the server. It does not apply in a direction whose body is
	// `FullDuplex`.
	//
	// +optional
	// +kubebuilder:default="1s"
	Timeout Duration `json:"timeout,omitempty"`

	// FailureMode says what happens if the server fails. `Closed` returns 503, or 504 after the timeout. `Open` continues
	// without the server. Note that `globalRateLimit.failureMode` has the opposite default, `Open`. A MeshConfig's
	// `mesh.failureMode` is unrelated: it concerns a node's Envoy.
	//
	// +optional
	// +kubebuilder:default=Closed
	// +kubebuilder:validation:Enum=Closed;Open
	FailureMode string `json:"failureMode,omitempty"`

	// AllowPathChange lets the server change the path and query that the backend gets. The request keeps its rule. It is allowed
	// only on rules and backendRefs whose Services have no guard.
	//
	// +optional
	AllowPathChange *bool `json:"allowPathChange,omitempty"`
}

// ProcessedParts says what an external processor gets of a request or a response.
type ProcessedParts struct {
	// Headers says whether the server gets the headers.
	//
	// +optional
	// +kubebuilder:default=Send
	// +kubebuilder:validation:Enum=Send;Skip
	Headers string `json:"headers,omitempty"`

	// Body says how the server gets the body. `Buffered` sends it whole, up to `bufferSize`. `Streamed` sends each
	// chunk and takes one back. `FullDuplex` sends the chunks and the trailers, and takes any number of chunks back.
	//
	// +optional
	// +kubebuilder:default=Skip
	// +kubebuilder:validation:Enum=Skip;Buffered;Streamed;FullDuplex
	Body string `json:"body,omitempty"`
}
