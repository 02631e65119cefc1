package v1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

// ServicePolicy configures how Envoy connects to the endpoints of Services, and how it chooses among them.
//
// Only one policy applies to a port. A policy that names the port takes precedence over one for the whole Service; otherwise
// the oldest wins. Policies do not apply to UDP.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:storageversion
// +kubebuilder:resource:categories=gatewright
// +kubebuilder:metadata:labels="gateway.networking.k8s.io/policy=Direct"
// +kubebuilder:printcolumn:name="Target-Kind",type=string,JSONPath=`.spec.targetRefs[0].kind`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetRefs[0].name`
// +kubebuilder:printcolumn:name="Accepted",type=string,JSONPath=`.status.conditions[?(@.type=="Accepted")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.status!="True")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="All-Targets",type=string,priority=1,JSONPath=`.spec.targetRefs`
// +kubebuilder:printcolumn:name="Notes",type=string,priority=1,JSONPath=`.status.conditions[?(@.status=="True")].message`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.status!="True")].message`
type ServicePolicy struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is the settings and their Services.
	//
	// +required
	Spec ServicePolicySpec `json:"spec"`

	// Status says whether the policy is accepted.
	//
	// +optional
	Status ServicePolicyStatus `json:"status,omitempty"`
}

// ServicePolicyList is a list of ServicePolicies.
//
// +kubebuilder:object:root=true
type ServicePolicyList struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ServicePolicy `json:"items"`
}

// ServicePolicySpec is the settings and their Services.
//
// +kubebuilder:validation:XValidation:message="protocol and unverifiedTLS cannot be set for an XBackend, which has its own protocol and tls",rule="!(has(self.protocol) || has(self.unverifiedTLS)) || self.targetRefs.all(ref, ref.kind != 'XBackend')"
// +kubebuilder:validation:XValidation:message="mtls can be set only for Services and ServiceImports",rule="!has(self.mtls) || self.targetRefs.all(ref, ref.kind != 'XBackend')"
// +kubebuilder:validation:XValidation:message="mtls.callers and plaintext: Allow need a Service as a target; for a ServiceImport, set them in the cluster that exports it",rule="!has(self.mtls) || !(has(self.mtls.callers) || (has(self.mtls.plaintext) && self.mtls.plaintext == 'Allow')) || self.targetRefs.exists(ref, ref.kind == 'Service')"
// +kubebuilder:validation:XValidation:message="routeTo: ClusterIP can be set only for Services",rule="!has(self.routeTo) || self.routeTo != 'ClusterIP' || self.targetRefs.all(ref, ref.kind == 'Service')"
// +kubebuilder:validation:XValidation:message="with routeTo: ClusterIP, Envoy does not see the pods, which loadBalancing, healthCheck, outlierDetection and mtls need",rule="!has(self.routeTo) || self.routeTo != 'ClusterIP' || !(has(self.loadBalancing) || has(self.healthCheck) || has(self.outlierDetection) || has(self.mtls))"
type ServicePolicySpec struct {
	// TargetRefs are the Services, ServiceImports and XBackends, in the same namespace.
	//
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:XValidation:message="only Services, ServiceImports and XBackends are supported as targets",rule="self.all(ref, ref.kind == 'Service' ? ref.group in ['', 'core'] : ref.kind == 'ServiceImport' ? ref.group == 'multicluster.x-k8s.io' : ref.kind == 'XBackend' && ref.group == 'gateway.networking.x-k8s.io')"
	TargetRefs []TargetRef `json:"targetRefs"`

	// RouteTo says where Envoy connects: to the Service's endpoints, or to its cluster IP, which another mesh's sidecar
	// requires. Default: Endpoints.
	//
	// +optional
	// +kubebuilder:validation:Enum=Endpoints;ClusterIP
	RouteTo *string `json:"routeTo,omitempty"`

	// LoadBalancing chooses an endpoint for each request.
	//
	// +optional
	LoadBalancing *LoadBalancing `json:"loadBalancing,omitempty"`

	// HealthCheck makes each Envoy probe each endpoint, and use only those that pass.
	//
	// +optional
	HealthCheck *HealthCheck `json:"healthCheck,omitempty"`

	// OutlierDetection ejects endpoints whose requests fail.
	//
	// +optional
	OutlierDetection *OutlierDetection `json:"outlierDetection,omitempty"`

	// CircuitBreaker limits the load that each Envoy puts on the Service. Excess requests get 503.
	//
	// +optional
	CircuitBreaker *CircuitBreaker `json:"circuitBreaker,omitempty"`

	// LoadShedding returns 503 for a share of the requests while too many responses fail or are slow.
	//
	// +optional
	LoadShedding *LoadShedding `json:"loadShedding,omitempty"`

	// Failover lists standby backends, in order. A standby gets the routes' requests and TCP connections while neither the
	// target nor an earlier standby has a ready, healthy endpoint that accepts connections.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=4
	Failover []Standby `json:"failover,omitempty"`

	// ConnectTimeout limits the time to connect to an endpoint. Default: 5s.
	//
	// +optional
	ConnectTimeout *Interval `json:"connectTimeout,omitempty"`

	// MaxConnectionAge replaces an HTTP connection to an endpoint after this time. Requests in progress continue. Default: no
	// limit.
	//
	// +optional
	MaxConnectionAge *Interval `json:"maxConnectionAge,omitempty"`

	// TCPKeepalive is the idle time after which Envoy sends TCP keepalive probes to an endpoint. 0s disables them. Default: 3m.
	//
	// +optional
	TCPKeepalive *KeepaliveTime `json:"tcpKeepalive,omitempty"`

	// TCPWriteTimeout closes a Gateway's connection of a TCPRoute or TLSRoute once the endpoint has accepted no data, or
	// has left a keepalive probe unanswered, for this long. That detects a vanished pod early, but also disconnects a live
	// one that stops reading. Default: none; Linux gives up on a vanished pod after about 15 minutes.
	//
	// +optional
	TCPWriteTimeout *Interval `json:"tcpWriteTimeout,omitempty"`

	// BufferSize is how much Envoy buffers for a connection to an endpoint in each direction, from `32Ki` to `64Mi`.
	// Default: `32Ki`.
	//
	// +optional
	// +kubebuilder:validation:XValidation:message="must be a size such as 1Mi, from 32Ki to 64Mi",rule="[type(self) == int ? double(self) : self.matches('^[0-9.]{1,12}[A-Za-z]{0,2}$') ? quantity(self).asApproximateFloat() : 0.0].all(bytes, bytes >= 32768.0 && bytes <= 67108864.0)"
	BufferSize *resource.Quantity `json:"bufferSize,omitempty"`

	// HTTP2 sets flow control and keepalive pings for HTTP/2 connections to endpoints.
	//
	// +optional
	HTTP2 *HTTP2Settings `json:"http2,omitempty"`

	// ConnectionPerClient gives each client connection its own connections to the Service, which NTLM and Negotiate require.
	// Without `loadBalancing`, the client's address then chooses the endpoint.
	//
	// +optional
	ConnectionPerClient bool `json:"connectionPerClient,omitempty"`

	// Protocol is the HTTP version that HTTPRoutes use. With `Auto`, each endpoint chooses it by ALPN, which needs TLS. Default:
	// from the port's `appProtocol`.
	//
	// +optional
	// +kubebuilder:validation:Enum=HTTP1;HTTP2;Auto
	Protocol *string `json:"protocol,omitempty"`

	// ProxyProtocol begins each connection with a PROXY protocol header of this version, which has the client's address.
	//
	// +optional
	// +kubebuilder:validation:Enum=V1;V2
	ProxyProtocol *string `json:"proxyProtocol,omitempty"`

	// UnverifiedTLS connects with TLS and accepts any certificate. The MeshConfig of the GatewayClass must allow it. A
	// BackendTLSPolicy takes precedence.
	//
	// +optional
	UnverifiedTLS *UnverifiedTLS `json:"unverifiedTLS,omitempty"`

	// MTLS makes pods and Gateways reach the Services with mutual TLS, and limits who may call. It also applies where
	// another policy without `mtls` takes precedence. For a ServiceImport, the cluster that exports it checks the callers. It
	// needs the mesh, and is experimental.
	//
	// +optional
	MTLS *MTLS `json:"mtls,omitempty"`
}

// LoadBalancing chooses an endpoint for each request.
//
// +kubebuilder:validation:XValidation:message="hashBy and the algorithm Maglev or RingHash go together",rule="has(self.hashBy) == (self.algorithm in ['Maglev', 'RingHash'])"
// +kubebuilder:validation:XValidation:message="hashAcrossBackends needs hashBy",rule="!has(self.hashAcrossBackends) || !self.hashAcrossBackends || has(self.hashBy)"
// +kubebuilder:validation:XValidation:message="slowStart needs the algorithm LeastRequest or RoundRobin",rule="!has(self.slowStart) || self.algorithm in ['LeastRequest', 'RoundRobin']"
type LoadBalancing struct {
	// Algorithm applies to requests. TCPRoutes and TLSRoutes always use `RoundRobin`. `BackendUtilization` weighs
	// endpoints by the load that their responses report (ORCA).
	//
	// +optional
	// +kubebuilder:default=LeastRequest
	// +kubebuilder:validation:Enum=LeastRequest;RoundRobin;Random;RingHash;Maglev;BackendUtilization
	Algorithm string `json:"algorithm,omitempty"`

	// HashBy lists the request values that `Maglev` and `RingHash` hash together. A request without any of them goes to a random
	// endpoint.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	HashBy []HashSource `json:"hashBy,omitempty"`

	// HashAcrossBackends lets `hashBy` also choose among the weighted backends of a rule that uses this Service, so that a user
	// stays on one version of a canary. Default: false.
	//
	// +optional
	HashAcrossBackends *bool `json:"hashAcrossBackends,omitempty"`

	// SlowStart gradually increases a new endpoint's share of traffic.
	//
	// +optional
	SlowStart *SlowStart `json:"slowStart,omitempty"`
}

// HashSource is a value of a request.
//
// +kubebuilder:validation:XValidation:message="Header, Cookie and QueryParameter need a name, and other types have none",rule="has(self.name) == (self.type in ['Header', 'Cookie', 'QueryParameter'])"
type HashSource struct {
	// Type is the part of the request. `URL` is the path with the query.
	//
	// +required
	// +kubebuilder:validation:Enum=Header;Cookie;QueryParameter;ClientAddress;Host;Path;URL
	Type string `json:"type"`

	// Name is the name of the header, cookie or query parameter.
	//
	// +optional
	Name *HeaderName `json:"name,omitempty"`
}

// SlowStart gradually increases a new endpoint's share of traffic.
type SlowStart struct {
	// Window is the time until the endpoint has its full share.
	//
	// +required
	Window Interval `json:"window"`

	// MinPercent is the endpoint's initial percentage of its full share.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +kubebuilder:default=10
	MinPercent *int32 `json:"minPercent,omitempty"`
}

// HealthCheck probes endpoints. Without `http` and `grpc` it only connects.
//
// +kubebuilder:validation:XValidation:message="http and grpc cannot be combined",rule="!(has(self.http) && has(self.grpc))"
type HealthCheck struct {
	// HTTP sends a GET request.
	//
	// +optional
	HTTP *HTTPHealthCheck `json:"http,omitempty"`

	// GRPC calls `grpc.health.v1.Health/Check`. It needs HTTP/2; otherwise the check only connects.
	//
	// +optional
	GRPC *GRPCHealthCheck `json:"grpc,omitempty"`

	// Port is the pod's port to check, not the Service's. Default: the port that gets the requests.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port *int32 `json:"port,omitempty"`

	// Interval is the time between checks, at least 100ms.
	//
	// +optional
	// +kubebuilder:default="5s"
	// +kubebuilder:validation:XValidation:message="must be at least 100ms",rule="duration(self) >= duration('100ms')"
	Interval Interval `json:"interval,omitempty"`

	// Timeout limits a check, to at most 5s.
	//
	// +optional
	// +kubebuilder:default="1s"
	// +kubebuilder:validation:XValidation:message="must be at most 5s",rule="duration(self) <= duration('5s')"
	Timeout Interval `json:"timeout,omitempty"`

	// UnhealthyThreshold is the number of consecutive failed checks after which an endpoint is not used.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +kubebuilder:default=3
	UnhealthyThreshold *int32 `json:"unhealthyThreshold,omitempty"`

	// HealthyThreshold is the number of consecutive passed checks after which an endpoint is used again.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +kubebuilder:default=1
	HealthyThreshold *int32 `json:"healthyThreshold,omitempty"`
}

// HTTPHealthCheck sends a GET request.
type HTTPHealthCheck struct {
	// Path is the path of the request.
	//
	// +required
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^/[!-~]*$`
	Path string `json:"path"`

	// Host is its `Host` header. Default: the hostname for TLS, or the name of the Service.
	//
	// +optional
	Host *gatewayv1.PreciseHostname `json:"host,omitempty"`

	// Statuses are the healthy status codes. Default: 200 to 399.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:Minimum=200
	// +kubebuilder:validation:items:Maximum=599
	Statuses []int32 `json:"statuses,omitempty"`
}

// GRPCHealthCheck calls `grpc.health.v1.Health/Check`.
type GRPCHealthCheck struct {
	// Service is the service to ask about. Default: the whole server.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=256
	Service string `json:"service,omitempty"`
}

// OutlierDetection ejects endpoints whose requests fail.
type OutlierDetection struct {
	// ConsecutiveErrors is the number of consecutive 5xx responses and failed connections that ejects an endpoint.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:default=5
	ConsecutiveErrors *int32 `json:"consecutiveErrors,omitempty"`

	// EjectionTime is how long the first ejection lasts. Repeated ones last longer.
	//
	// +optional
	// +kubebuilder:default="30s"
	EjectionTime Interval `json:"ejectionTime,omitempty"`

	// MaxEjectionPercent is the maximum percentage of endpoints that can be ejected.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +kubebuilder:default=50
	MaxEjectionPercent *int32 `json:"maxEjectionPercent,omitempty"`
}

// CircuitBreaker limits the load that each Envoy puts on a Service. By default there are no limits.
//
// +kubebuilder:validation:MinProperties=1
type CircuitBreaker struct {
	// MaxConnections limits connections. Excess requests wait for a connection; excess TCPRoute connections are closed.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	MaxConnections *int32 `json:"maxConnections,omitempty"`

	// MaxPendingRequests limits requests that wait for a connection.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	MaxPendingRequests *int32 `json:"maxPendingRequests,omitempty"`

	// MaxRequests limits requests in progress.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	MaxRequests *int32 `json:"maxRequests,omitempty"`
}

// LoadShedding returns 503 for a share of the requests. The further the backend is from the goal, the larger the share.
//
// +kubebuilder:validation:XValidation:message="successRate or latency is needed",rule="has(self.successRate) || has(self.latency)"
type LoadShedding struct {
	// SuccessRate sheds load while too many responses are 5xx, or gRPC server errors.
	//
	// +optional
	SuccessRate *SuccessRateGoal `json:"successRate,omitempty"`

	// Latency sheds load while too many responses are slow.
	//
	// +optional
	Latency *LatencyGoal `json:"latency,omitempty"`

	// Window is how long a response counts, in whole seconds from 1s to 10m.
	//
	// +optional
	// +kubebuilder:default="30s"
	// +kubebuilder:validation:XValidation:message="must be whole seconds from 1s to 10m",rule="duration(self) >= duration('1s') && duration(self) <= duration('10m') && !self.contains('ms')"
	Window Interval `json:"window,omitempty"`

	// MinRequestsPerSecond is the request rate per Envoy worker thread, averaged over the window, below which nothing is shed.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:default=1
	MinRequestsPerSecond *int32 `json:"minRequestsPerSecond,omitempty"`

	// MaxPercent is the maximum percentage of requests that each goal sheds. The remaining requests show when the backend
	// recovers.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=99
	// +kubebuilder:default=80
	MaxPercent *int32 `json:"maxPercent,omitempty"`
}

// SuccessRateGoal is how many responses must succeed.
type SuccessRateGoal struct {
	// Percent is the percentage of responses that must succeed.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +kubebuilder:default=95
	Percent *int32 `json:"percent,omitempty"`
}

// LatencyGoal is how many responses must be fast.
type LatencyGoal struct {
	// Threshold is the longest time from the end of a request to its response headers that counts as fast.
	//
	// +required
	Threshold Interval `json:"threshold"`

	// Percent is the percentage of responses that must be fast.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +kubebuilder:default=95
	Percent *int32 `json:"percent,omitempty"`
}

// Standby refers to a backend for failover.
//
// +kubebuilder:validation:XValidation:message="only an XBackend needs no port",rule="has(self.port) || (has(self.kind) && self.kind == 'XBackend')"
type Standby struct {
	// Group is the backend's API group. Default: the core group.
	//
	// +optional
	Group *gatewayv1.Group `json:"group,omitempty"`

	// Kind is `Service`, `ServiceImport` or `XBackend`. Default: `Service`.
	//
	// +optional
	Kind *gatewayv1.Kind `json:"kind,omitempty"`

	// Name is its name.
	//
	// +required
	Name ObjectName `json:"name"`

	// Namespace defaults to the policy's namespace. Any other namespace needs a ReferenceGrant for ServicePolicies there.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`

	// Port is its port.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port *int32 `json:"port,omitempty"`

	// Host is the `Host` header of the requests that it gets. Default: the one that the target would get.
	//
	// +optional
	Host *gatewayv1.PreciseHostname `json:"host,omitempty"`
}

// UnverifiedTLS connects with TLS and accepts any certificate.
type UnverifiedTLS struct {
	// Hostname is sent as SNI. Default: none.
	//
	// +optional
	Hostname *gatewayv1.PreciseHostname `json:"hostname,omitempty"`
}

// Interval is a duration from 1ms to 24h: `500ms`, `10s`, `1h30m`.
//
// +kubebuilder:validation:MaxLength=28
// +kubebuilder:validation:Pattern=`^([0-9]{1,5}(h|m|s|ms)){1,4}$`
// +kubebuilder:validation:XValidation:message="must be from 1ms to 24h",rule="duration(self) >= duration('1ms') && duration(self) <= duration('24h')"
type Interval string

// ServicePolicyStatus says whether a ServicePolicy is accepted.
type ServicePolicyStatus struct {
	// Conditions say whether the policy is accepted. `Accepted` is always set. `Programmed` says whether the nodes enforce
	// `mtls`.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Ancestors are the Gateways that connect to the Services, each with the policy's status there.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Ancestors []gatewayv1.PolicyAncestorStatus `json:"ancestors,omitempty"`
}
