package v1

import (
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
	gatewayx "sigs.k8s.io/gateway-api/apisx/v1alpha1"
)

// Telemetry configures what Envoys report about requests. Each field of a Gateway's own MeshConfig replaces that of the class.
type Telemetry struct {
	// AccessLog makes Envoys log a line for each request. Default: a log on standard output.
	//
	// +optional
	AccessLog *AccessLog `json:"accessLog,omitempty"`

	// Tracing sends spans to an OpenTelemetry collector. An XTelemetryPolicy for a Gateway replaces it. Default: no tracing.
	//
	// +optional
	Tracing *gatewayx.TracingConfig `json:"tracing,omitempty"`

	// UntracedRoutes are the routes whose requests start no trace, whether `tracing` or an XTelemetryPolicy turns tracing on.
	// A request that continues its caller's trace is sampled as on any other route.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	UntracedRoutes []LoggedRoute `json:"untracedRoutes,omitempty"`

	// RouteMetrics makes Envoys count and time the requests of each rule. Default: true if the dashboard
	// or the Helm value `monitoring` is on.
	//
	// +optional
	RouteMetrics *bool `json:"routeMetrics,omitempty"`

	// BackendResponseMetrics makes Envoys count the responses of each backend by status code, and time them. If it is false,
	// they count only 5xx responses, which takes less CPU. Default: true.
	//
	// +optional
	BackendResponseMetrics *bool `json:"backendResponseMetrics,omitempty"`

	// FailureDetails reports failures that the status code does not show. The default access log line gets the
	// number of attempts, and `routeMetrics` also counts truncated responses. Default: true.
	//
	// +optional
	FailureDetails *bool `json:"failureDetails,omitempty"`

	// DropIdleMetrics removes a series of `routeMetrics` one to two hours after its last request, so that deleted routes
	// do not use up Envoy's limit of series. The next request starts the series again from zero. Default: true.
	//
	// +optional
	DropIdleMetrics *bool `json:"dropIdleMetrics,omitempty"`
}

// AccessLog is a line for each request. Its command operators are documented at
// https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/observability/access_log/usage.
//
// +kubebuilder:validation:XValidation:message="at most one of format and json can be given",rule="!(has(self.format) && has(self.json))"
// +kubebuilder:validation:XValidation:message="at most one of path and collector can be given",rule="!has(self.collector) || self.path == '/dev/stdout'"
type AccessLog struct {
	// Enabled can be set to false to disable the log, even one inherited from the class. Default: true.
	//
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// Path is the file to write to.
	//
	// +optional
	// +kubebuilder:default="/dev/stdout"
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Path *string `json:"path,omitempty"`

	// Format is the line without its line feed, for example `%PATH(NQ:ORIG_OR_PATH)% %RESPONSE_CODE%`.
	// Default without `json`: Envoy's format with the route and the cluster, and without the query.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	Format *string `json:"format,omitempty"`

	// JSON makes each line a JSON object with these fields.
	//
	// +optional
	// +kubebuilder:validation:MinProperties=1
	// +kubebuilder:validation:MaxProperties=64
	JSON map[string]string `json:"json,omitempty"`

	// Collector gets each line by OTLP over gRPC, in place of `path`. The fields of `json` become attributes.
	//
	// +optional
	Collector *gatewayx.TracingProvider `json:"collector,omitempty"`

	// Only limits the log to some requests. Default: all are logged.
	//
	// +optional
	Only *LoggedRequests `json:"only,omitempty"`

	// ExceptRoutes are the routes whose requests are never logged, even if `only` selects them.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	ExceptRoutes []LoggedRoute `json:"exceptRoutes,omitempty"`

	// FailedHandshakes adds a line for each TLS handshake that Envoy or the client refuses, with its SNI and the reason,
	// whatever `only` selects. It does not cover HTTP/3. Default: false.
	//
	// +optional
	FailedHandshakes *bool `json:"failedHandshakes,omitempty"`

	// Attempts adds a line for each attempt to send an HTTP request to a backend, with its pod and status. `only` and
	// `exceptRoutes` apply to each attempt. Default: false.
	//
	// +optional
	Attempts *bool `json:"attempts,omitempty"`
}

// LoggedRequests selects the requests that meet any of its conditions.
//
// +kubebuilder:validation:XValidation:message="errors must be true, or slowerThan, routes or percent must be given",rule="(has(self.errors) && self.errors) || has(self.slowerThan) || has(self.routes) || has(self.percent)"
type LoggedRequests struct {
	// Errors selects status codes of 400 and above, failed gRPC calls, and requests and connections that were aborted.
	//
	// +optional
	Errors *bool `json:"errors,omitempty"`

	// SlowerThan selects requests and connections that took at least this long.
	//
	// +optional
	SlowerThan *gatewayv1.Duration `json:"slowerThan,omitempty"`

	// Routes selects the requests of these routes.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	Routes []LoggedRoute `json:"routes,omitempty"`

	// Percent selects this share of all requests and connections at random.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	Percent *int32 `json:"percent,omitempty"`
}

// LoggedRoute names an HTTPRoute or a GRPCRoute, or one of its rules.
type LoggedRoute struct {
	// Kind is the kind of the route. The log cannot tell an HTTPRoute from a GRPCRoute of the same name. Default: both kinds.
	//
	// +optional
	// +kubebuilder:validation:Enum=HTTPRoute;GRPCRoute
	Kind *string `json:"kind,omitempty"`

	// Name is the name of the route.
	//
	// +required
	Name gatewayv1.ObjectName `json:"name"`

	// Namespace is the namespace of the route. Default: that of the MeshConfig.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`

	// SectionName is the name of a rule. Default: all rules.
	//
	// +optional
	SectionName *gatewayv1.SectionName `json:"sectionName,omitempty"`
}
