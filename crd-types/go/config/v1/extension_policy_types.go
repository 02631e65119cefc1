package v1

import "k8s.io/apimachinery/pkg/api/resource"

// TrafficExtensionPolicy says which namespaces may run code in Envoy, besides the root namespace, and where it runs.
type TrafficExtensionPolicy struct {
	// LuaNamespaces may have TrafficExtensions with Lua.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=256
	LuaNamespaces []NamespacePattern `json:"luaNamespaces,omitempty"`

	// LuaLimits limit the instructions and memory of each script, in HTTPFilters and TrafficExtensions.
	//
	// +optional
	LuaLimits *LuaLimits `json:"luaLimits,omitempty"`

	// WasmNamespaces may have TrafficExtensions with wasm.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=256
	WasmNamespaces []NamespacePattern `json:"wasmNamespaces,omitempty"`

	// AtGateways is the default of `atGateways` in TrafficExtensions: whether an extension that targets a Service also
	// runs at the Gateways of this class. Default: true.
	//
	// +optional
	AtGateways *bool `json:"atGateways,omitempty"`
}

// LuaLimits say when Envoy stops a script, as if it had raised an error.
type LuaLimits struct {
	// Instructions limits a script's Lua instructions, separately for loading, each request and each response. Each body byte
	// that it reads allows 200 more. Default: `10000000`.
	//
	// +optional
	// +kubebuilder:validation:Minimum=100000
	// +kubebuilder:validation:Maximum=1000000000
	Instructions *int32 `json:"instructions,omitempty"`

	// Memory limits a script's memory in each Envoy thread, from `1Mi` to `1Gi`. Default: `64Mi`.
	//
	// +optional
	Memory *resource.Quantity `json:"memory,omitempty"`

	// ExemptNamespaces are namespaces whose scripts run JIT-compiled and without limits. Such a script can hang Envoy for all
	// routes.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=256
	ExemptNamespaces []NamespacePattern `json:"exemptNamespaces,omitempty"`
}

// NamespacePattern is the name of a namespace, or `*` for all.
//
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:Pattern=`^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$`
type NamespacePattern string

// RegisteredModule is a dynamic module that TrafficExtensions use by name, each with its own configuration.
type RegisteredModule struct {
	// Name is what `dynamicModule.name` of a TrafficExtension refers to.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`

	// URL is where the code comes from: `oci://`, `https://`, `http://` or `file://`. Without a scheme it is an OCI
	// image.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:XValidation:message="url must have schema one of [http, https, file, oci]",rule="!self.contains('://') || self.matches('^(https?|file|oci)://.')"
	URL string `json:"url"`

	// SHA256 is the hash of the library, or the digest of the image's manifest or index.
	//
	// +required
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-f0-9]{64}$`
	SHA256 string `json:"sha256"`

	// FilterName selects one of the filters in the module.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	FilterName string `json:"filterName"`

	// ImagePullSecret is a Secret of type `kubernetes.io/dockerconfigjson` in the MeshConfig's namespace.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	ImagePullSecret *string `json:"imagePullSecret,omitempty"`

	// EnvoyVersion is the Envoy version of a module that is not in an image, such as `1.40`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:Pattern=`^[0-9]+\.[0-9]+$`
	EnvoyVersion *string `json:"envoyVersion,omitempty"`

	// DoNotClose keeps the library loaded after its last use. Modules in Go need it.
	//
	// +optional
	DoNotClose *bool `json:"doNotClose,omitempty"`

	// LoadGlobally makes the library's symbols available to libraries that are loaded later.
	//
	// +optional
	LoadGlobally *bool `json:"loadGlobally,omitempty"`

	// Namespaces may use the module, besides the root namespace. Default: all.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=256
	Namespaces *[]NamespacePattern `json:"namespaces,omitempty"`
}
