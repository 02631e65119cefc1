package v1

import "k8s.io/apimachinery/pkg/api/resource"

// NamespaceBudget is what the routes of one namespace may take of each Envoy of a Gateway.
type NamespaceBudget struct {
	// Configuration is the memory that Envoy may need for the namespace's routes and their filters, as the operator
	// estimates it: at least `1Mi`. Past it, the newest routes are refused. Default: routes past `128Mi` get a warning.
	//
	// +optional
	Configuration *resource.Quantity `json:"configuration,omitempty"`

	// Requests is how many requests the namespace's routes may have in flight. Default: no limit.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	Requests *int32 `json:"requests,omitempty"`

	// BufferedBytes is how much Envoy may buffer for those requests together. Default: no limit.
	//
	// +optional
	BufferedBytes *resource.Quantity `json:"bufferedBytes,omitempty"`
}
