package v1

import "k8s.io/apimachinery/pkg/api/resource"

// NamespaceBudget limits what one namespace's routes may use in each Envoy of a Gateway.
type NamespaceBudget struct {
	// Configuration limits Envoy's estimated memory for the namespace's routes and their filters: at least `1Mi`, or 0 for no
	// limit. Over the limit, the newest routes are rejected. Default: `128Mi`.
	//
	// +optional
	Configuration *resource.Quantity `json:"configuration,omitempty"`

	// Requests is how many requests and TCP connections the namespace's backends may have in flight. Each backend gets an equal
	// share, beyond which requests get 503. Default: no limit.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Requests *int32 `json:"requests,omitempty"`

	// BufferedBytes is how much Envoy may buffer for the backends whose requests have buffers of more than `512Ki`: at least
	// `1Mi`, or 0 for no limit. Each of them gets an equal share, beyond which requests get 503. Default: `512Mi`.
	//
	// +optional
	BufferedBytes *resource.Quantity `json:"bufferedBytes,omitempty"`
}
