package v1alpha1

import (
	config "gatewright.dev/crd-types/config/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TrafficExtension runs a Lua script, a WebAssembly plugin or a native dynamic module in Envoy.
//
// Without `selector` and `targetRefs` it applies to all Gateways of its namespace. In the root namespace it then
// applies to all Gateways, and to the proxies of the mesh.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:storageversion
// +kubebuilder:resource:categories=istio-io;extensions-istio-io;gatewright
// +kubebuilder:printcolumn:name="Target-Kind",type=string,JSONPath=`.spec.targetRefs[0].kind`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetRefs[0].name`
// +kubebuilder:printcolumn:name="Selector",type=string,JSONPath=`.spec.selector.matchLabels`
// +kubebuilder:printcolumn:name="Accepted",type=string,JSONPath=`.status.conditions[?(@.type=="Accepted")].status`
// +kubebuilder:printcolumn:name="Programmed",type=string,JSONPath=`.status.conditions[?(@.type=="Programmed")].status`
// +kubebuilder:printcolumn:name="Compatible",type=string,JSONPath=`.status.conditions[?(@.type=="ModuleCompatible")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.status!="True")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="All-Targets",type=string,priority=1,JSONPath=`.spec.targetRefs`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.status!="True")].message`
type TrafficExtension struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is the code and where it runs.
	//
	// +required
	Spec TrafficExtensionSpec `json:"spec"`

	// Status says whether it is in effect.
	//
	// +optional
	Status TrafficExtensionStatus `json:"status,omitempty"`
}

// TrafficExtensionList is a list of TrafficExtensions.
//
// +kubebuilder:object:root=true
type TrafficExtensionList struct {
	metav1.TypeMeta `json:",inline"`
	// +optional
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []TrafficExtension `json:"items"`
}

// TrafficExtensionStatus says whether the TrafficExtension is in effect.
type TrafficExtensionStatus struct {
	// Conditions are `Accepted`, `Programmed` and, for dynamic modules, `ModuleCompatible`.
	//
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// TrafficExtensionSpec is the code and where it runs.
//
// +kubebuilder:validation:XValidation:message="exactly one of wasm, lua or dynamicModule must be set",rule="[has(self.wasm), has(self.lua), has(self.dynamicModule)].exists_one(form, form)"
// +kubebuilder:validation:XValidation:message="only one of targetRefs or selector can be set",rule="!(has(self.selector) && has(self.targetRefs))"
type TrafficExtensionSpec struct {
	// Selector selects Gateways by the labels of their proxies' pods.
	//
	// +optional
	Selector *WorkloadSelector `json:"selector,omitempty"`

	// TargetRefs are Gateways or Services in the same namespace or, in the root namespace, GatewayClasses.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	TargetRefs []PolicyTargetReference `json:"targetRefs,omitempty"`

	// AtGateways makes an extension for the Services in `targetRefs` run at Gateways too, for the requests that they forward to
	// these Services. With `false` it runs only in the mesh, and its status has no warning about Gateways. Default:
	// `trafficExtensions.atGateways` of the Gateway's class. Istio's CRD lacks it.
	//
	// +optional
	AtGateways *bool `json:"atGateways,omitempty"`

	// Phase is the position in the filter chain. Default: last before the request is forwarded.
	//
	// +optional
	Phase *ExecutionPhase `json:"phase,omitempty"`

	// Priority orders the extensions of a phase: the highest runs first, and those without one run last.
	//
	// +optional
	Priority *int32 `json:"priority,omitempty"`

	// Match limits the extension to traffic that one of the entries selects. Default: all traffic.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Match []TrafficSelector `json:"match,omitempty"`

	// Except lists the requests that skip the extension. A request skips it if it matches one of the entries. Istio's
	// CRD lacks it.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Except []config.FilterException `json:"except,omitempty"`

	// Wasm is a Proxy-Wasm plugin.
	//
	// +optional
	Wasm *WasmConfig `json:"wasm,omitempty"`

	// Lua is a Lua script.
	//
	// +optional
	Lua *LuaConfig `json:"lua,omitempty"`

	// DynamicModule is a shared library, which runs in Envoy's process without a sandbox.
	//
	// +optional
	DynamicModule *DynamicModuleConfig `json:"dynamicModule,omitempty"`

	// ValuesFrom fills fields of `lua.filterContext`, `wasm.pluginConfig` or `dynamicModule.filterConfig` with values of
	// Secrets and ConfigMaps in the extension's own namespace. Istio's CRD lacks it.
	//
	// +optional
	// +listType=map
	// +listMapKey=field
	// +kubebuilder:validation:MaxItems=64
	ValuesFrom []config.ValueFrom `json:"valuesFrom,omitempty"`

	// BufferSize is the largest body that the code can buffer, from `256Ki` to `64Mi`. Each request in progress can take that
	// much of Envoy's memory. Default: `256Ki`. Istio's CRD lacks it.
	//
	// +optional
	BufferSize *resource.Quantity `json:"bufferSize,omitempty"`

	// BackendRefs are the Services that the code calls. The cluster name of each is
	// `outbound|PORT||NAME.NAMESPACE.svc.cluster.local`.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	BackendRefs []CalloutBackend `json:"backendRefs,omitempty"`
}

// ExecutionPhase is an extension's position in the filter chain.
//
// +kubebuilder:validation:Enum=UNSPECIFIED;AUTHN;AUTHZ;STATS
type ExecutionPhase string

// WorkloadSelector selects proxies by labels.
type WorkloadSelector struct {
	// MatchLabels are labels that a pod must have.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=4096
	// +kubebuilder:validation:XValidation:message="wildcard not allowed in label key match",rule="self.all(key, !key.contains('*'))"
	// +kubebuilder:validation:XValidation:message="key must not be empty",rule="self.all(key, key.size() != 0)"
	MatchLabels map[string]SelectorValue `json:"matchLabels,omitempty"`
}

// SelectorValue is the value of a label.
//
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:XValidation:message="wildcard not allowed in label value match",rule="!self.contains('*')"
type SelectorValue string

// PolicyTargetReference names a Gateway, a GatewayClass or a Service.
type PolicyTargetReference struct {
	// Group is the group of the object's kind.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	Group string `json:"group,omitempty"`

	// Kind is the kind of the object.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$`
	Kind string `json:"kind"`

	// Name is the name of the object.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// Namespace must be empty.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:message="cross namespace referencing is not currently supported",rule="self.size() == 0"
	Namespace string `json:"namespace,omitempty"`
}

// TrafficSelector selects traffic by its direction and port.
type TrafficSelector struct {
	// Mode is the direction. Gateways count as `CLIENT`; the mesh's proxies count as both. Default: both.
	//
	// +optional
	Mode *WorkloadMode `json:"mode,omitempty"`

	// Ports are listener ports, or Service ports in the mesh. Default: all.
	//
	// +optional
	// +listType=map
	// +listMapKey=number
	// +kubebuilder:validation:MaxItems=64
	Ports []PortSelector `json:"ports,omitempty"`
}

// WorkloadMode is the direction of traffic.
//
// +kubebuilder:validation:Enum=UNDEFINED;CLIENT;SERVER;CLIENT_AND_SERVER
type WorkloadMode string

// PortSelector selects a port.
type PortSelector struct {
	// Number is the number of the port.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Number int32 `json:"number"`
}

// CalloutBackend is a port of a Service.
type CalloutBackend struct {
	// Name is the name of the Service.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`

	// Namespace is the Service's namespace. One other than the extension's needs a ReferenceGrant.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace *string `json:"namespace,omitempty"`

	// Port is the port of the Service.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port"`
}
