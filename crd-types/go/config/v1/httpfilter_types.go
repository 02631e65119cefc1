package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

// HTTPFilter configures one of Envoy's HTTP filters for the requests of certain rules.
//
// A rule of an HTTPRoute or GRPCRoute refers to it with a filter of type `ExtensionRef`. With `targetRefs` or
// `targetSelectors` it applies to all requests to a Gateway, a listener, a route, a rule or a Service, except those that
// `except` lists. References to it must come from its own namespace.
//
// It has one of two forms: the opaque form has the name of an Envoy filter and its configuration in Envoy's API; the typed
// forms have a field for one purpose, such as `localRateLimit`. The class's MeshConfig says which filters the opaque form may
// use.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:storageversion
// +kubebuilder:metadata:labels="gateway.networking.k8s.io/policy=Inherited"
// +kubebuilder:resource:shortName=htf,categories=gatewright
// +kubebuilder:printcolumn:name="Filter",type=string,JSONPath=`.status.filter`
// +kubebuilder:printcolumn:name="Target-Kind",type=string,JSONPath=`.spec.targetRefs[0].kind`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetRefs[0].name`
// +kubebuilder:printcolumn:name="Accepted",type=string,JSONPath=`.status.conditions[?(@.type=="Accepted")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.status!="True")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="All-Targets",type=string,priority=1,JSONPath=`.spec.targetRefs`
// +kubebuilder:printcolumn:name="Notes",type=string,priority=1,JSONPath=`.status.conditions[?(@.status=="True")].message`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.status!="True")].message`
type HTTPFilter struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is the filter and where it applies.
	//
	// +required
	Spec HTTPFilterSpec `json:"spec"`

	// Status says whether the filter is accepted.
	//
	// +optional
	Status HTTPFilterStatus `json:"status,omitempty"`
}

// HTTPFilterList is a list of HTTPFilters.
//
// +kubebuilder:object:root=true
type HTTPFilterList struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []HTTPFilter `json:"items"`
}

// HTTPFilterSpec is the filter and where it applies.
//
// +kubebuilder:validation:XValidation:message="filter and typedConfig go together",rule="has(self.filter) == has(self.typedConfig)"
// +kubebuilder:validation:XValidation:message="exactly one form is needed: filter with typedConfig, or one of apiKeyAuth, backendCredential, basicAuth, bodyLimit, cache, compression, directResponse, errorPages, externalProcessor, forwardAuth, geoIP, globalRateLimit, headerMutation, headerToMetadata, idleTimeout, jwt, localRateLimit, lua, moduleOverride, oidc, pathRewrite and rbac",rule="[has(self.filter) || has(self.typedConfig), has(self.apiKeyAuth), has(self.backendCredential), has(self.basicAuth), has(self.bodyLimit), has(self.cache), has(self.compression), has(self.directResponse), has(self.errorPages), has(self.externalProcessor), has(self.forwardAuth), has(self.geoIP), has(self.globalRateLimit), has(self.headerMutation), has(self.headerToMetadata), has(self.idleTimeout), has(self.jwt), has(self.localRateLimit), has(self.lua), has(self.moduleOverride), has(self.oidc), has(self.pathRewrite), has(self.rbac)].exists_one(form, form)"
// +kubebuilder:validation:XValidation:message="valuesFrom needs typedConfig or lua",rule="!has(self.valuesFrom) || size(self.valuesFrom) == 0 || has(self.typedConfig) || has(self.lua)"
// +kubebuilder:validation:XValidation:message="backendRef needs typedConfig",rule="!has(self.backendRef) || has(self.typedConfig)"
// +kubebuilder:validation:XValidation:message="a filter of scope chain needs targetRefs",rule="!has(self.scope) || !(self.scope in ['chain', 'CHAIN', 'SCOPE_CHAIN']) || (has(self.targetRefs) && size(self.targetRefs) > 0) || (has(self.targetSelectors) && size(self.targetSelectors) > 0)"
type HTTPFilterSpec struct {
	// Filter is the name of the filter in Envoy, for example `envoy.filters.http.header_to_metadata`.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Filter *string `json:"filter,omitempty"`

	// TypedConfig is the filter's configuration in Envoy's API, as JSON. `@type` is usually the filter's per-route message:
	// `HeaderMutationPerRoute`, not `HeaderMutation`. The manual's page on each filter names its type.
	//
	// +optional
	TypedConfig *TypedConfig `json:"typedConfig,omitempty"`

	// BackendRef is the server that `ext_authz`, `ext_proc` or `ratelimit` calls. `typedConfig` names no cluster.
	//
	// +optional
	BackendRef *ServiceReference `json:"backendRef,omitempty"`

	// ValuesFrom fills fields of `typedConfig` or `lua.filterContext` with values of Secrets and ConfigMaps, such as passwords
	// and keys. A script can read only values from its own namespace.
	//
	// +optional
	// +listType=map
	// +listMapKey=field
	// +kubebuilder:validation:MaxItems=64
	ValuesFrom []ValueFrom `json:"valuesFrom,omitempty"`

	// APIKeyAuth requires API key authentication.
	//
	// +optional
	APIKeyAuth *APIKeyAuth `json:"apiKeyAuth,omitempty"`

	// BackendCredential adds a credential to the requests for the backends in `targetRefs`.
	//
	// +optional
	BackendCredential *BackendCredential `json:"backendCredential,omitempty"`

	// BasicAuth requires HTTP Basic authentication.
	//
	// +optional
	BasicAuth *BasicAuth `json:"basicAuth,omitempty"`

	// BodyLimit returns 413 if a request's body is too large.
	//
	// +optional
	BodyLimit *BodyLimit `json:"bodyLimit,omitempty"`

	// Cache serves stored responses, after all guards have run.
	//
	// +optional
	Cache *Cache `json:"cache,omitempty"`

	// Compression compresses responses.
	//
	// +optional
	Compression *Compression `json:"compression,omitempty"`

	// DirectResponse returns a fixed response, after all guards have run. Only for rules.
	//
	// +optional
	DirectResponse *DirectResponse `json:"directResponse,omitempty"`

	// ErrorPages replaces the bodies of error responses with pages from a Service or a ConfigMap. Only for rules, listeners and
	// Gateways.
	//
	// +optional
	ErrorPages *ErrorPages `json:"errorPages,omitempty"`

	// ExternalProcessor lets a gRPC server read and change requests and responses, or respond itself.
	//
	// +optional
	ExternalProcessor *ExternalProcessor `json:"externalProcessor,omitempty"`

	// ForwardAuth asks an HTTP server, such as oauth2-proxy, to authorize each request.
	//
	// +optional
	ForwardAuth *ForwardAuth `json:"forwardAuth,omitempty"`

	// GeoIP adds headers with the client's country and network.
	//
	// +optional
	GeoIP *GeoIP `json:"geoIP,omitempty"`

	// GlobalRateLimit limits the number of requests across all Envoys.
	//
	// +optional
	GlobalRateLimit *GlobalRateLimit `json:"globalRateLimit,omitempty"`

	// HeaderMutation changes headers and query parameters.
	//
	// +optional
	HeaderMutation *HeaderMutation `json:"headerMutation,omitempty"`

	// HeaderToMetadata copies request headers to dynamic metadata, which access logs and other filters can read.
	//
	// +optional
	HeaderToMetadata *HeaderToMetadata `json:"headerToMetadata,omitempty"`

	// IdleTimeout ends a request, gRPC stream or WebSocket after this time without data in either direction. 0s disables it.
	// Only for rules.
	//
	// +optional
	IdleTimeout *Duration `json:"idleTimeout,omitempty"`

	// JWT requires authentication with a JSON Web Token.
	//
	// +optional
	JWT *JWT `json:"jwt,omitempty"`

	// LocalRateLimit limits the number of requests.
	//
	// +optional
	LocalRateLimit *LocalRateLimit `json:"localRateLimit,omitempty"`

	// Lua runs a script. The class must allow Lua in the namespace, as for TrafficExtensions.
	//
	// +optional
	Lua *LuaScript `json:"lua,omitempty"`

	// ModuleOverride gives the dynamic module of a TrafficExtension another configuration for a rule.
	//
	// +optional
	ModuleOverride *ModuleOverride `json:"moduleOverride,omitempty"`

	// OIDC authenticates browser users with an OpenID Connect provider.
	//
	// +optional
	OIDC *OIDC `json:"oidc,omitempty"`

	// PathRewrite replaces the path using a regex's capture groups. Only for rules.
	//
	// +optional
	PathRewrite *PathRewrite `json:"pathRewrite,omitempty"`

	// RBAC authorizes requests by client and by what they request.
	//
	// +optional
	RBAC *RBAC `json:"rbac,omitempty"`

	// Scope is `route` if the filter applies to the routes that refer to it, or `chain` if it applies to all routes to its
	// targets. The uppercase values are aliases; `SCOPE_UNSPECIFIED` means `route`. `SCOPE_INBOUND` is for Services with mTLS,
	// whose filters run on the nodes of their pods.
	//
	// +optional
	// +kubebuilder:default=route
	Scope FilterScope `json:"scope,omitempty"`

	// TargetRefs are the Gateways, ListenerSets, routes and backends, in the same namespace, to whose requests the filter applies.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	TargetRefs []TargetRef `json:"targetRefs,omitempty"`

	// TargetSelectors select additional targets in the same namespace by their labels.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	TargetSelectors []TargetSelector `json:"targetSelectors,omitempty"`

	// Except lists the requests that skip the filter. A request skips it if it matches one of the entries.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Except []FilterException `json:"except,omitempty"`
}

// TypedConfig is any message of Envoy's API in its JSON form.
//
// +kubebuilder:pruning:PreserveUnknownFields
type TypedConfig struct {
	// Type is the URL of the message's type, for example
	// `type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config`.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Type string `json:"@type"`
}

// FilterScope says where a filter applies.
//
// +kubebuilder:validation:Enum=route;chain;ROUTE;CHAIN;SCOPE_UNSPECIFIED;SCOPE_ROUTE;SCOPE_CHAIN;SCOPE_INBOUND
type FilterScope string

const (
	// FilterScopeRoute applies a filter to the routes that refer to it.
	FilterScopeRoute FilterScope = "route"
	// FilterScopeChain applies a filter to all routes to its Services.
	FilterScopeChain FilterScope = "chain"
)

// HeaderToMetadata copies request headers to dynamic metadata.
type HeaderToMetadata struct {
	// Rules are applied in order.
	//
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Rules []HeaderToMetadataRule `json:"rules"`
}

// HeaderToMetadataRule copies one header. Without the header nothing is written.
type HeaderToMetadataRule struct {
	// Header is the name of the request header.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9!#$%&'*+\-.^_\x60|~]+$`
	Header string `json:"header"`

	// MetadataKey is the key for the header's value, which is a string.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	MetadataKey string `json:"metadataKey"`

	// MetadataNamespace is the namespace of the key.
	//
	// +optional
	// +kubebuilder:default=envoy.lb
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	MetadataNamespace string `json:"metadataNamespace,omitempty"`
}

// TargetRef names an object in the same namespace.
type TargetRef struct {
	// Group is the group of the object's kind. `core` means the empty group. Gateways, ListenerSets and routes need none.
	//
	// +optional
	// +kubebuilder:default=""
	// +kubebuilder:validation:MaxLength=253
	Group string `json:"group"`

	// Kind is a backend's kind, such as `Service`. An HTTPFilter can also target a `Gateway`, a `ListenerSet`, or a route of any
	// kind.
	//
	// +optional
	// +kubebuilder:default=Service
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Kind string `json:"kind"`

	// Name is the name of the object.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// SectionName is the name of a listener, of a rule of the route, or of a port of the Service. Default: all of them.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	SectionName *string `json:"sectionName,omitempty"`
}

// HTTPFilterStatus says whether an HTTPFilter is accepted.
type HTTPFilterStatus struct {
	// Filter is the name of the Envoy filter that the HTTPFilter configures, or of its typed form if it has no such filter.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Filter string `json:"filter,omitempty"`

	// Conditions say whether the filter is accepted. `Accepted` is always set.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Ancestors are the targeted Gateways, and those that serve targeted routes and Services, each with the filter's status
	// there.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Ancestors []gatewayv1.PolicyAncestorStatus `json:"ancestors,omitempty"`
}

// HTTPFilterConditionType is a type of condition of an HTTPFilter.
type HTTPFilterConditionType string

// HTTPFilterConditionReason is a reason of a condition of an HTTPFilter.
type HTTPFilterConditionReason string

const (
	// HTTPFilterConditionAccepted says whether the filter is valid. If it is false, rules that refer to the filter return 500.
	HTTPFilterConditionAccepted HTTPFilterConditionType = "Accepted"

	// HTTPFilterConditionKeysFresh says whether the last fetch of each provider's keys succeeded. Only filters whose keys
	// the operator fetches have it.
	HTTPFilterConditionKeysFresh HTTPFilterConditionType = "KeysFresh"

	// HTTPFilterReasonFetched is used with `KeysFresh` when it is true.
	HTTPFilterReasonFetched HTTPFilterConditionReason = "Fetched"

	// HTTPFilterReasonFetchFailed is used with `KeysFresh` while the last known good keys stay in use.
	HTTPFilterReasonFetchFailed HTTPFilterConditionReason = "FetchFailed"

	// HTTPFilterReasonKeysUnavailable is used when the keys of a provider were never fetched, or too long ago.
	HTTPFilterReasonKeysUnavailable HTTPFilterConditionReason = "KeysUnavailable"

	// HTTPFilterReasonAccepted is used with `Accepted` when it is true.
	HTTPFilterReasonAccepted HTTPFilterConditionReason = "Accepted"

	// HTTPFilterReasonClaimsUnknown is used when the filter authorizes by claims, but no authentication filter verifies them
	// before it.
	HTTPFilterReasonClaimsUnknown HTTPFilterConditionReason = "ClaimsUnknown"

	// HTTPFilterReasonNotAllowed is used when the administrator does not allow the filter.
	HTTPFilterReasonNotAllowed HTTPFilterConditionReason = "NotAllowed"

	// HTTPFilterReasonInvalid is used when the specification or the filter's configuration is not valid.
	HTTPFilterReasonInvalid HTTPFilterConditionReason = "Invalid"

	// HTTPFilterReasonRefNotFound is used when a Secret, ConfigMap or Service, or an entry or port of one, does not exist.
	HTTPFilterReasonRefNotFound HTTPFilterConditionReason = "RefNotFound"

	// HTTPFilterReasonRefNotPermitted is used when no ReferenceGrant permits a reference to another namespace.
	HTTPFilterReasonRefNotPermitted HTTPFilterConditionReason = "RefNotPermitted"

	// HTTPFilterReasonTargetNotFound is used when a target does not exist.
	HTTPFilterReasonTargetNotFound HTTPFilterConditionReason = "TargetNotFound"

	// HTTPFilterReasonInvalidTarget is used when a target's kind does not support filters.
	HTTPFilterReasonInvalidTarget HTTPFilterConditionReason = "InvalidTarget"

	// HTTPFilterReasonConflicted is used when another filter with scope chain has the same Service.
	HTTPFilterReasonConflicted HTTPFilterConditionReason = "Conflicted"

	// HTTPFilterReasonRejected is used when Envoy rejected the configuration.
	HTTPFilterReasonRejected HTTPFilterConditionReason = "Rejected"
)
