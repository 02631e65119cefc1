package v1

// ModuleOverride is a rule's own configuration for the dynamic module of a TrafficExtension.
//
// +kubebuilder:validation:XValidation:message="exactly one of filterConfig or filterConfigText must be set",rule="has(self.filterConfig) != has(self.filterConfigText)"
type ModuleOverride struct {
	// Name is the name of the TrafficExtension.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`

	// Namespace is the TrafficExtension's namespace. One other than the filter's needs a ReferenceGrant.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace *string `json:"namespace,omitempty"`

	// FilterConfig is passed to the module as JSON, of at most 65536 bytes.
	//
	// +optional
	FilterConfig *CodeConfig `json:"filterConfig,omitempty"`

	// FilterConfigText is passed to the module verbatim, in place of `filterConfig`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=65536
	FilterConfigText *string `json:"filterConfigText,omitempty"`
}

// CodeConfig is any JSON object.
//
// +kubebuilder:pruning:PreserveUnknownFields
type CodeConfig struct{}
