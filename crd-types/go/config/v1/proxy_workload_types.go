package v1

// ProxyKind is the kind of object that runs the Envoys of a Gateway.
//
// +kubebuilder:validation:Enum=Deployment;DaemonSet
type ProxyKind string

const (
	// ProxyKindDeployment runs a number of Envoys.
	ProxyKindDeployment ProxyKind = "Deployment"
	// ProxyKindDaemonSet runs one Envoy on each node that `scheduling` allows.
	ProxyKindDaemonSet ProxyKind = "DaemonSet"
)

// ProxyNetwork says how clients reach Envoys.
//
// +kubebuilder:validation:Enum=Pod;HostPorts;Host
type ProxyNetwork string

const (
	// ProxyNetworkPod uses only the Service.
	ProxyNetworkPod ProxyNetwork = "Pod"
	// ProxyNetworkHostPorts also exposes the listeners' ports as host ports.
	ProxyNetworkHostPorts ProxyNetwork = "HostPorts"
	// ProxyNetworkHost runs Envoys in the host network.
	ProxyNetworkHost ProxyNetwork = "Host"
)

// ProxyLogLevel is the lowest level of messages that Envoy logs.
//
// +kubebuilder:validation:Enum=trace;debug;info;warn;error;off
type ProxyLogLevel string

// SplitRouteTables says which route tables are split. Each HTTP port and each HTTPS listener has a route table.
type SplitRouteTables struct {
	// Enabled can be set to false, to keep all tables whole. Default: true.
	//
	// +optional
	Enabled *bool `json:"enabled,omitempty"`

	// MinHosts is the number of hostnames at which a table is split. Default: 100.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	MinHosts *int32 `json:"minHosts,omitempty"`
}

// HostAccess says which Gateways may control what runs on host ports or in the host network.
type HostAccess struct {
	// Namespaces are those whose Gateways may set `proxy.network` to HostPorts or Host in their own MeshConfig. They may also
	// set `image`, `env` or `scheduling` when they use such a network, or the class's volumes, containers or `serviceAccount`.
	//
	// +required
	// +listType=set
	// +kubebuilder:validation:MaxItems=64
	Namespaces []ObjectName `json:"namespaces"`
}
