package v1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

// MeshConfig has the settings of a GatewayClass or of a Gateway. A class's `parametersRef` refers to a MeshConfig in the
// operator's namespace. A Gateway's `infrastructure.parametersRef` refers to one in the Gateway's namespace, which can only
// have the fields `proxy`, `clients`, `paths`, `routeDefaults`, `telemetry`, `requireGuards` and `hostOwners`. These override
// the class's, but the last two only add to them.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:storageversion
// +kubebuilder:resource:categories=gatewright
// +kubebuilder:printcolumn:name="Accepted",type=string,JSONPath=`.status.conditions[?(@.type=="Accepted")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.status!="True")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Notes",type=string,priority=1,JSONPath=`.status.conditions[?(@.status=="True")].message`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.status!="True")].message`
type MeshConfig struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is the configuration.
	//
	// +optional
	Spec MeshConfigSpec `json:"spec,omitempty"`

	// Status says whether the configuration is valid.
	//
	// +optional
	Status MeshConfigStatus `json:"status,omitempty"`
}

// MeshConfigList is a list of MeshConfigs.
//
// +kubebuilder:object:root=true
type MeshConfigList struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []MeshConfig `json:"items"`
}

// MeshConfigSpec is the configuration of all Gateways of a class.
type MeshConfigSpec struct {
	// RootNamespace is the namespace whose extensions apply to all others. Default: the operator's namespace.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	RootNamespace *string `json:"rootNamespace,omitempty"`

	// ExtensionFilters says which of Envoy's HTTP filters users may configure, and their order.
	//
	// +optional
	ExtensionFilters *ExtensionFilters `json:"extensionFilters,omitempty"`

	// Modules says whether and how Envoy loads dynamic modules.
	//
	// +optional
	Modules *ModulePolicy `json:"modules,omitempty"`

	// TrafficExtensions says which namespaces may run Lua and wasm. Default: only the root namespace.
	//
	// +optional
	TrafficExtensions *TrafficExtensionPolicy `json:"trafficExtensions,omitempty"`

	// Proxy configures the deployment of Envoys in a cluster.
	//
	// +optional
	Proxy *Proxy `json:"proxy,omitempty"`

	// GatewayOverrides is retired, and has no effect: a Gateway's own MeshConfig always merges with that of its class.
	//
	// +optional
	// +kubebuilder:validation:Enum=Merge;Replace
	GatewayOverrides string `json:"gatewayOverrides,omitempty"`

	// HostAccess lets some Gateways use the ports or the network of nodes. Default: only the class may set `proxy.network`.
	//
	// +optional
	HostAccess *HostAccess `json:"hostAccess,omitempty"`

	// DefaultGateways says which Gateways may get the routes that have `useDefaultGateways`. Default: none.
	//
	// +optional
	DefaultGateways *DefaultGatewayPolicy `json:"defaultGateways,omitempty"`

	// Telemetry configures what Envoys report about requests.
	//
	// +optional
	Telemetry *Telemetry `json:"telemetry,omitempty"`

	// VirtualHostDiscovery says when Envoys fetch virtual hosts individually (VHDS).
	//
	// +optional
	VirtualHostDiscovery *VirtualHostDiscovery `json:"virtualHostDiscovery,omitempty"`

	// Paths configures how request paths are normalized before a route is selected.
	//
	// +optional
	Paths *PathPolicy `json:"paths,omitempty"`

	// Clients configures how the client's address is determined, and what clients can send.
	//
	// +optional
	Clients *ClientPolicy `json:"clients,omitempty"`

	// RouteDefaults sets timeouts and retries for rules without their own. It does not apply in the mesh.
	//
	// +optional
	RouteDefaults *RouteDefaults `json:"routeDefaults,omitempty"`

	// RequireGuards makes a forwarding rule fail closed if no guard refuses unauthenticated clients, unless its route has the
	// label `gatewright.dev/public: "true"`. It applies if the class or the Gateway sets it, and not in the mesh. Default:
	// false.
	//
	// +optional
	RequireGuards *bool `json:"requireGuards,omitempty"`

	// HostOwners says which namespaces may use a host in routes and ListenerSets, on all ports. The Gateway's own namespace may
	// use each host. If the class and the Gateway both have a list, both must allow the use. It does not apply to TCP, UDP or
	// the mesh. Default: a host that no entry covers is open to all namespaces that a listener admits.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=2048
	HostOwners []HostOwner `json:"hostOwners,omitempty"`

	// NamespaceBudget limits each namespace's use of a Gateway's Envoys.
	//
	// +optional
	NamespaceBudget *NamespaceBudget `json:"namespaceBudget,omitempty"`

	// Backends says which backends routes may have, and how Envoys connect to them.
	//
	// +optional
	Backends *BackendPolicy `json:"backends,omitempty"`

	// Cache limits what `cache` HTTPFilters store.
	//
	// +optional
	Cache *CachePolicy `json:"cache,omitempty"`

	// GeoIP names the databases with the countries and networks of clients.
	//
	// +optional
	GeoIP *GeoIPPolicy `json:"geoIP,omitempty"`

	// RateLimitService stores the counters of `globalRateLimit` for all classes. If several classes set it, the alphabetically
	// first wins. Default: port 8081 of `gatewright-ratelimit`, which the chart can deploy.
	//
	// +optional
	RateLimitService *RateLimitService `json:"rateLimitService,omitempty"`

	// Mesh says whether routes whose parent is a Service apply to the requests of pods. Only one GatewayClass can enable it: the
	// alphabetically first wins.
	//
	// +optional
	Mesh *MeshPolicy `json:"mesh,omitempty"`
}

// DefaultGatewayPolicy says which Gateways may get routes from other namespaces that do not name them.
type DefaultGatewayPolicy struct {
	// Namespaces are those whose Gateways may set `defaultScope`. An empty list allows none.
	//
	// +required
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	Namespaces []NamespacePattern `json:"namespaces"`
}

// ExtensionFilters says which of Envoy's HTTP filters users may configure, and their order.
type ExtensionFilters struct {
	// Allowed are the names of the filters that HTTPFilters in the opaque form may use. Default: those that affect
	// nothing beyond the request. An empty list allows none.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	Allowed *[]FilterName `json:"allowed,omitempty"`

	// AlsoAllowed are additional filters that the opaque form may use. Unlike `allowed`, it keeps the default list.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	AlsoAllowed []FilterName `json:"alsoAllowed,omitempty"`

	// Ordering is retired, and has no effect: the filters of a listener, rule or backendRef always run in the order written.
	//
	// +optional
	// +kubebuilder:validation:Enum=AsWritten;Fixed
	Ordering string `json:"ordering,omitempty"`

	// Order changes the built-in order of the filters that are attached by targetRefs: these filters run before those that
	// are otherwise sorted by name.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	Order []FilterName `json:"order,omitempty"`
}

// FilterName is the name of an HTTP filter in Envoy, for example `envoy.filters.http.header_mutation`.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=253
type FilterName string

// ModulePolicy says whether and how Envoy loads dynamic modules.
type ModulePolicy struct {
	// Enabled allows dynamic modules, which run code inside Envoy.
	//
	// +optional
	// +kubebuilder:default=false
	Enabled *bool `json:"enabled,omitempty"`

	// VersionEnforcement says what happens to a module that was built for another or an unknown version of Envoy.
	//
	// +optional
	// +kubebuilder:default=Strict
	VersionEnforcement VersionEnforcement `json:"versionEnforcement,omitempty"`

	// MaxSize is the maximum size of a module.
	//
	// +optional
	// +kubebuilder:default="64Mi"
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// Delivery is how Envoy gets a module. `Agent` takes effect only while `enabled` is true.
	//
	// +optional
	// +kubebuilder:default=Mirror
	Delivery ModuleDelivery `json:"delivery,omitempty"`

	// Architecture is the CPU architecture whose build of a dynamic module is always fetched. Each Envoy gets the build for its
	// own. Default: the operator's.
	//
	// +optional
	// +kubebuilder:validation:Enum=amd64;arm64
	Architecture *string `json:"architecture,omitempty"`

	// FirstEnvoyDuration is how long a new build or configuration of a dynamic module runs on one canary Envoy per Gateway
	// before the other Envoys get it. With `0s` all get it at once. Default: `45s`.
	//
	// +optional
	FirstEnvoyDuration *gatewayv1.Duration `json:"firstEnvoyDuration,omitempty"`

	// Fetch says which servers dynamic modules, wasm and the keys of identity providers may come from.
	//
	// +optional
	Fetch *ModuleFetch `json:"fetch,omitempty"`

	// Signatures says who must have signed a dynamic module or wasm plugin. Default: no signature is needed.
	//
	// +optional
	Signatures *ModuleSignatures `json:"signatures,omitempty"`

	// Registered are modules that other namespaces may use by name.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Registered []RegisteredModule `json:"registered,omitempty"`
}

// ModuleFetch says which servers modules may come from.
type ModuleFetch struct {
	// CACertificates are trusted in addition to the public CAs, in PEM.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	// +kubebuilder:validation:Pattern=`-----BEGIN CERTIFICATE-----`
	CACertificates *string `json:"caCertificates,omitempty"`

	// InsecureHosts may present any certificate, or use plain HTTP, also for credentials: `host`, `host:port`, or `*` for all.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=260
	InsecureHosts []string `json:"insecureHosts,omitempty"`

	// BlockedCIDRs are blocked in addition to loopback, link-local and cloud metadata addresses.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	BlockedCIDRs []AddressRange `json:"blockedCIDRs,omitempty"`

	// AllowedCIDRs are exempt from all blocked addresses.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	AllowedCIDRs []AddressRange `json:"allowedCIDRs,omitempty"`

	// ProxiedHosts are the names that a forward proxy may resolve, although the resulting address cannot be checked: `host`,
	// `host:port`, `.domain`, or `*` for all. Without `blockedCIDRs`, only plain HTTP URLs need an entry.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=260
	ProxiedHosts []string `json:"proxiedHosts,omitempty"`
}

// VersionEnforcement says what happens to a module that was built for another version of Envoy.
//
// +kubebuilder:validation:Enum=Strict;Disabled
type VersionEnforcement string

const (
	// VersionEnforcementStrict rejects such a module.
	VersionEnforcementStrict VersionEnforcement = "Strict"
	// VersionEnforcementDisabled loads it anyway.
	VersionEnforcementDisabled VersionEnforcement = "Disabled"
)

// ModuleDelivery is how Envoy gets a module.
//
// +kubebuilder:validation:Enum=Agent;Mirror
type ModuleDelivery string

const (
	// ModuleDeliveryAgent uses a sidecar, which downloads and verifies the module and passes it to Envoy as a file.
	ModuleDeliveryAgent ModuleDelivery = "Agent"
	// ModuleDeliveryMirror uses the operator, which downloads and verifies the module. Envoy downloads it from the
	// operator.
	ModuleDeliveryMirror ModuleDelivery = "Mirror"
)

// VirtualHostDiscovery says when Envoys fetch virtual hosts individually (VHDS). An edit then sends only the changed virtual
// host. See https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_conn_man/vhds.
type VirtualHostDiscovery struct {
	// Threshold is the number of a listener's virtual hosts at which VHDS starts. 0 means always. When a listener crosses the
	// threshold, Envoy drains its open connections.
	//
	// +optional
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	Threshold *int32 `json:"threshold,omitempty"`
}

// MeshConfigStatus says whether the configuration is valid.
type MeshConfigStatus struct {
	// Conditions say whether the configuration is valid. `Accepted` is always set.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// MeshConfigConditionType is a type of condition of a MeshConfig.
type MeshConfigConditionType string

// MeshConfigConditionReason is a reason of a condition of a MeshConfig.
type MeshConfigConditionReason string

const (
	// MeshConfigConditionAccepted says whether the configuration is valid. If it is false, the last valid one stays in
	// effect.
	MeshConfigConditionAccepted MeshConfigConditionType = "Accepted"

	// MeshConfigReasonAccepted is used with `Accepted` when it is true.
	MeshConfigReasonAccepted MeshConfigConditionReason = "Accepted"

	// MeshConfigReasonInvalid is used when a field has an invalid value.
	MeshConfigReasonInvalid MeshConfigConditionReason = "Invalid"
)
