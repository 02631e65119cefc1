package v1alpha3

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	extensions "gatewright.dev/crd-types/extensions/v1alpha1"
)

// EnvoyFilter gives the dynamic module of a TrafficExtension another configuration for some routes.
//
// Istio's other kinds of patches can be stored. They have no effect, and the status says so.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:storageversion
// +kubebuilder:resource:categories=istio-io;networking-istio-io;gatewright
// +kubebuilder:printcolumn:name="Target-Kind",type=string,JSONPath=`.spec.targetRefs[0].kind`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetRefs[0].name`
// +kubebuilder:printcolumn:name="Selector",type=string,JSONPath=`.spec.workloadSelector.labels`
// +kubebuilder:printcolumn:name="Accepted",type=string,JSONPath=`.status.conditions[?(@.type=="Accepted")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.status!="True")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="All-Targets",type=string,priority=1,JSONPath=`.spec.targetRefs`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.status!="True")].message`
type EnvoyFilter struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is the patches and where they apply.
	//
	// +required
	Spec EnvoyFilterSpec `json:"spec"`

	// Status says whether it is in effect.
	//
	// +optional
	Status EnvoyFilterStatus `json:"status,omitempty"`
}

// EnvoyFilterList is a list of EnvoyFilters.
//
// +kubebuilder:object:root=true
type EnvoyFilterList struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []EnvoyFilter `json:"items"`
}

// EnvoyFilterStatus says whether the EnvoyFilter is in effect.
type EnvoyFilterStatus struct {
	// Conditions say whether the patches are accepted.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// EnvoyFilterSpec is the patches and where they apply.
//
// +kubebuilder:validation:XValidation:message="only one of targetRefs or workloadSelector can be set",rule="!(has(self.workloadSelector) && has(self.targetRefs))"
type EnvoyFilterSpec struct {
	// WorkloadSelector selects proxies as `selector` of a TrafficExtension does.
	//
	// +optional
	WorkloadSelector *WorkloadLabels `json:"workloadSelector,omitempty"`

	// TargetRefs select proxies as in a TrafficExtension.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	TargetRefs []extensions.PolicyTargetReference `json:"targetRefs,omitempty"`

	// ConfigPatches are applied in order: the last one for a route and extension wins.
	//
	// +optional
	// +listType=atomic
	ConfigPatches []ConfigPatch `json:"configPatches,omitempty"`

	// Priority orders EnvoyFilters: the highest is applied last. Default: 0.
	//
	// +optional
	Priority *int32 `json:"priority,omitempty"`
}

// WorkloadLabels selects proxies by labels.
type WorkloadLabels struct {
	// Labels are labels that a pod must have.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=256
	Labels map[string]extensions.SelectorValue `json:"labels,omitempty"`
}

// ConfigPatch is a change of some routes.
type ConfigPatch struct {
	// ApplyTo must be `HTTP_ROUTE` to have an effect.
	//
	// +optional
	ApplyTo *string `json:"applyTo,omitempty"`

	// Match selects routes. Default: all.
	//
	// +optional
	Match *PatchMatch `json:"match,omitempty"`

	// Patch is the change.
	//
	// +optional
	Patch *Patch `json:"patch,omitempty"`
}

// PatchMatch selects routes.
//
// +kubebuilder:pruning:PreserveUnknownFields
type PatchMatch struct {
	// Context is `GATEWAY` for Gateways; both `SIDECAR` values mean the mesh's proxies. Default: `ANY`.
	//
	// +optional
	// +kubebuilder:validation:Enum=ANY;SIDECAR_INBOUND;SIDECAR_OUTBOUND;GATEWAY;WAYPOINT
	Context *string `json:"context,omitempty"`

	// RouteConfiguration selects routes by port, host and name.
	//
	// +optional
	RouteConfiguration *RouteConfigurationMatch `json:"routeConfiguration,omitempty"`
}

// RouteConfigurationMatch selects routes by port, host and name.
//
// +kubebuilder:pruning:PreserveUnknownFields
type RouteConfigurationMatch struct {
	// PortNumber is the port of the listener or Service.
	//
	// +optional
	PortNumber *int32 `json:"portNumber,omitempty"`

	// Vhost selects routes by host and name.
	//
	// +optional
	Vhost *VirtualHostMatch `json:"vhost,omitempty"`
}

// VirtualHostMatch selects routes by host and name.
//
// +kubebuilder:pruning:PreserveUnknownFields
type VirtualHostMatch struct {
	// Name is a hostname of a route, alone or as `HOST:PORT`.
	//
	// +optional
	Name *string `json:"name,omitempty"`

	// DomainName is a hostname of a route.
	//
	// +optional
	DomainName *string `json:"domainName,omitempty"`

	// Route selects routes by name.
	//
	// +optional
	Route *RouteMatch `json:"route,omitempty"`
}

// RouteMatch selects routes by name.
//
// +kubebuilder:pruning:PreserveUnknownFields
type RouteMatch struct {
	// Name is `NAMESPACE/ROUTE`, `NAMESPACE/ROUTE/RULE` with the rule's name or index, or the name of a rule alone.
	//
	// +optional
	Name *string `json:"name,omitempty"`
}

// Patch is a change of a route.
//
// +kubebuilder:pruning:PreserveUnknownFields
type Patch struct {
	// Operation must be `MERGE` to have an effect.
	//
	// +optional
	Operation *string `json:"operation,omitempty"`

	// Value has `typed_per_filter_config`, with a DynamicModuleFilterPerRoute under each key
	// `extensions.istio.io/trafficextension/NAMESPACE.NAME`.
	//
	// +optional
	Value *extensions.CodeConfig `json:"value,omitempty"`
}
