package v1

// RouteDefaults sets timeouts and retries for rules without their own. They apply to the routes of all namespaces.
type RouteDefaults struct {
	// HTTP has the defaults for the rules of HTTPRoutes.
	//
	// +optional
	HTTP *RuleDefaults `json:"http,omitempty"`

	// GRPC has the defaults for the rules of GRPCRoutes. A timeout also ends streaming calls.
	//
	// +optional
	GRPC *RuleDefaults `json:"grpc,omitempty"`
}

// RuleDefaults has fields of an HTTPRoute's rule, with the same meaning.
type RuleDefaults struct {
	// Timeouts apply to each rule that has neither `timeouts` nor an HTTPFilter with `idleTimeout`. They do not end
	// WebSockets. Default: none.
	//
	// +optional
	Timeouts *DefaultTimeouts `json:"timeouts,omitempty"`

	// Retry applies to each rule without `retry`. Default: Envoy retries only the requests that reached no endpoint.
	//
	// +optional
	Retry *DefaultRetry `json:"retry,omitempty"`
}

// DefaultTimeouts limit how long a request takes.
//
// +kubebuilder:validation:XValidation:message="backendRequest must not be longer than request",rule="!has(self.request) || !has(self.backendRequest) || duration(self.request) == duration('0s') || duration(self.backendRequest) <= duration(self.request)"
type DefaultTimeouts struct {
	// Request limits the time until the response is complete, with all retries. 0s disables it, and also
	// `clients.streamIdleTimeout`.
	//
	// +optional
	Request *Duration `json:"request,omitempty"`

	// BackendRequest limits each attempt. 0s disables it.
	//
	// +optional
	BackendRequest *Duration `json:"backendRequest,omitempty"`
}

// DefaultRetry says when Envoy sends a request again.
type DefaultRetry struct {
	// Attempts is the number of retries after the first attempt. 0 disables all retries. Default: 1.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	Attempts *int32 `json:"attempts,omitempty"`

	// Codes are the status codes on which Envoy retries, for any method.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=200
	// +kubebuilder:validation:items:Minimum=400
	// +kubebuilder:validation:items:Maximum=599
	Codes []int32 `json:"codes,omitempty"`

	// Backoff is the base interval of the randomized retry backoff. Default: 25ms.
	//
	// +optional
	Backoff *Duration `json:"backoff,omitempty"`
}
