package v1

// HostOwner gives a hostname to namespaces, or with `pathPrefixes` only some of its paths.
type HostOwner struct {
	// Hostname is a host, a wildcard such as `*.example.com`, or `*` for all hosts. Of the entries without `pathPrefixes`,
	// the most specific one names the owners of a host.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^(\*|(\*\.)?[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)$`
	Hostname string `json:"hostname"`

	// Namespaces are those whose routes and ListenerSets may use the hostname, or `*` for all. An empty list allows none.
	//
	// +required
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	Namespaces []NamespacePattern `json:"namespaces"`

	// PathPrefixes make the namespaces guests of the hostname, whoever owns it. A guest's HTTPRoute may only match exact paths
	// and prefixes below these. A guest receives the cookies of the host.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	PathPrefixes []GuestPathPrefix `json:"pathPrefixes,omitempty"`
}

// GuestPathPrefix is a path of at least one segment, such as `/api`, without `%` or dot segments.
//
// +kubebuilder:validation:MaxLength=256
// +kubebuilder:validation:Pattern=`^(/\.*[-A-Za-z0-9_~!$&'()*+,=:@][-A-Za-z0-9._~!$&'()*+,=:@]*)+/?$`
type GuestPathPrefix string
