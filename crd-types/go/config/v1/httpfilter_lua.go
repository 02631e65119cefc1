package v1

import "k8s.io/apimachinery/pkg/api/resource"

// LuaScript runs a script for each request and response. If it fails, Envoy returns 500.
type LuaScript struct {
	// InlineCode defines `envoy_on_request`, `envoy_on_response` or both.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	InlineCode string `json:"inlineCode"`

	// FilterContext holds the script's parameters, which it reads with `handle:filterContext():get("NAME")`.
	//
	// +optional
	FilterContext *CodeConfig `json:"filterContext,omitempty"`

	// BackendRefs are the servers that `httpCall` can reach. The script calls each by its `name`.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	BackendRefs []ServiceReference `json:"backendRefs,omitempty"`

	// BufferSize is the largest body that the script can read with `body()`, from `256Ki` to `64Mi`. Each request in progress
	// can take that much of Envoy's memory. Default: `256Ki`.
	//
	// +optional
	BufferSize *resource.Quantity `json:"bufferSize,omitempty"`

	// AllowPathChange lets the script change the path and query that the backend gets. The request keeps its rule. It is allowed
	// only on rules and backendRefs whose Services have no guard.
	//
	// +optional
	AllowPathChange *bool `json:"allowPathChange,omitempty"`
}
