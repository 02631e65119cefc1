package v1

import gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"

// TargetSelector selects the objects of one kind that have all of the given labels. Without labels, it selects all objects of
// the kind.
type TargetSelector struct {
	// Group is the group of the kind. It may be left out.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Group *string `json:"group,omitempty"`

	// Kind is the kind of the objects.
	//
	// +required
	// +kubebuilder:validation:Enum=Gateway;ListenerSet;HTTPRoute;GRPCRoute;TCPRoute;TLSRoute;UDPRoute;Service
	Kind string `json:"kind"`

	// MatchLabels are labels that an object must have, with these values.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	MatchLabels map[string]string `json:"matchLabels,omitempty"`

	// MatchExpressions are additional conditions that the labels must meet.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	MatchExpressions []LabelCondition `json:"matchExpressions,omitempty"`
}

// LabelCondition is a condition on one label, as in Kubernetes label selectors.
type LabelCondition struct {
	// Key is the name of the label.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	Key string `json:"key"`

	// Operator says what must hold for the label.
	//
	// +required
	// +kubebuilder:validation:Enum=In;NotIn;Exists;DoesNotExist
	Operator string `json:"operator"`

	// Values are the values for `In` and `NotIn`.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=63
	Values []string `json:"values,omitempty"`
}

// FilterException describes requests that skip a filter. A request matches it if it matches all fields that are set.
//
// +kubebuilder:validation:MinProperties=1
type FilterException struct {
	// Hostnames match requests for any of these hosts. `*.example.com` matches all subdomains of `example.com`. They match only
	// at Gateways, since a client in the mesh can send any host.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	Hostnames []gatewayv1.Hostname `json:"hostnames,omitempty"`

	// Path matches the path that the client sends. An ambiguous path, which a backend might interpret differently, never
	// matches.
	//
	// +optional
	Path *ExceptedPath `json:"path,omitempty"`

	// Methods match requests with any of these methods.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=9
	Methods []gatewayv1.HTTPMethod `json:"methods,omitempty"`

	// ClientCIDRs match clients with any of these addresses or ranges. Forwarding headers count only from trusted proxies.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	ClientCIDRs []AddressRange `json:"clientCIDRs,omitempty"`

	// Routes match requests that any of these HTTPRoutes or GRPCRoutes handles.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	Routes []ExceptedRoute `json:"routes,omitempty"`
}

// ExceptedRoute names an HTTPRoute or a GRPCRoute.
type ExceptedRoute struct {
	// Kind is the kind of the route. Default: both kinds.
	//
	// +optional
	// +kubebuilder:validation:Enum=HTTPRoute;GRPCRoute
	Kind *string `json:"kind,omitempty"`

	// Name is the name of the route.
	//
	// +required
	Name gatewayv1.ObjectName `json:"name"`

	// Namespace is the namespace of the route. Default: that of the HTTPFilter.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`
}

// ExceptedPath matches paths as a route does.
type ExceptedPath struct {
	// Type is how `value` is compared. Default: PathPrefix.
	//
	// +optional
	// +kubebuilder:validation:Enum=Exact;PathPrefix;RegularExpression
	Type *string `json:"type,omitempty"`

	// Value is the path, or an RE2 regex that matches the whole path.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Value string `json:"value"`
}
