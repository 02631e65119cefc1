package v1

// HeaderMutation changes headers and query parameters.
//
// +kubebuilder:validation:MinProperties=1
type HeaderMutation struct {
	// Request changes the headers of requests.
	//
	// +optional
	Request *HeaderChanges `json:"request,omitempty"`

	// Response changes the headers of responses.
	//
	// +optional
	Response *HeaderChanges `json:"response,omitempty"`

	// QueryParameters changes the query parameters of requests. Other parameters keep their order and encoding.
	//
	// +optional
	QueryParameters *ParameterChanges `json:"queryParameters,omitempty"`
}

// HeaderChanges are changes to the headers of a message.
//
// +kubebuilder:validation:MinProperties=1
type HeaderChanges struct {
	// Set replaces headers, or adds them if they are missing. If a value evaluates to nothing, the header is removed. In
	// requests, variants with `_` for `-` are removed too.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Set []NamedValue `json:"set,omitempty"`

	// Add appends headers, and keeps existing values.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Add []NamedValue `json:"add,omitempty"`

	// Remove lists the headers to remove.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	Remove []HeaderName `json:"remove,omitempty"`
}

// ParameterChanges are changes to query parameters.
//
// +kubebuilder:validation:MinProperties=1
type ParameterChanges struct {
	// Set replaces parameters, or adds them if they are missing.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Set []NamedValue `json:"set,omitempty"`

	// Remove lists the parameters to remove.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=256
	Remove []string `json:"remove,omitempty"`
}

// NamedValue is a header or query parameter.
type NamedValue struct {
	// Name is its name.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	Name string `json:"name"`

	// Value is its value. It may contain Envoy variables such as `%REQ(x-tenant)%`; `%%` is a percent sign.
	//
	// +required
	// +kubebuilder:validation:MaxLength=4096
	Value string `json:"value"`
}
