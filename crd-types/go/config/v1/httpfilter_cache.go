package v1

import (
	"k8s.io/apimachinery/pkg/api/resource"
)

// Cache serves stored responses, after all guards have run. It is a shared cache (RFC 9111), so a response's headers decide
// whether it is stored, and for how long.
type Cache struct {
	// DefaultTTL is how long a response stays fresh if it has no `max-age`, `s-maxage` or `Expires`. Default: such a
	// response is not stored.
	//
	// +optional
	DefaultTTL *Duration `json:"defaultTTL,omitempty"`

	// AfterLogin says how to treat requests that a filter such as `oidc` or `basicAuth` has authenticated. `Bypass`: they skip
	// the cache, and their responses are not stored. `SharePublic`: all users share the responses that have `public` or
	// `s-maxage`.
	//
	// +optional
	// +kubebuilder:default=Bypass
	// +kubebuilder:validation:Enum=Bypass;SharePublic
	AfterLogin string `json:"afterLogin,omitempty"`

	// Version is any text. Change it to purge the cache: no Envoy uses what it has stored under another version.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=128
	Version *string `json:"version,omitempty"`
}

// CachePolicy limits the memory of `cache` HTTPFilters.
type CachePolicy struct {
	// MaxSize is how much each worker thread of an Envoy stores, for all rules together: from 1Mi to 1Gi. Default: 32Mi.
	//
	// +optional
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// MaxResponseSize is the size of the largest body that is stored. It can be at most half of `maxSize`. Default: 1Mi, or
	// half of `maxSize` if that is less.
	//
	// +optional
	MaxResponseSize *resource.Quantity `json:"maxResponseSize,omitempty"`
}
