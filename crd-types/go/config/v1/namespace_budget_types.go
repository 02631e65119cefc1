package v1

import "k8s.io/apimachinery/pkg/api/resource"

// NamespaceBudget is what the routes of one namespace may take of each Envoy of a Gateway.
type NamespaceBudget struct {
	// Configuration is the memory that Envoy may need for the namespace's routes and their filters, as the operator
	// estimates it: at least `1Mi`, or 0 for no limit. Past it, the newest routes are refused. Default: routes past `128Mi`
	// get a warning.
	//
	// +optional
	Configuration *resource.Quantity `json:"configuration,omitempty"`

	// Requests is how many requests and TCP connections the namespace's backends may have in flight. Each backend gets
	// an equal share, past which it answers 503. Default: no limit.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Requests *int32 `json:"requests,omitempty"`

	// BufferedBytes is how much Envoy may buffer for the backends whose requests have buffers of more than `512Ki`: at
	// least `1Mi`, or 0 for no limit. Each of them gets an equal share, past which it answers 503. Default: no limit.
	//
	// +optional
	BufferedBytes *resource.Quantity `json:"bufferedBytes,omitempty"`
}
