package v1

// MeshPolicy applies HTTPRoutes and GRPCRoutes whose parent is a Service to the requests of pods. An Envoy on each node
// handles the requests for such Services. It has to be installed; see
// https://gateway-api.sigs.k8s.io/docs/mesh/overview/ for such routes.
type MeshPolicy struct {
	// Enabled switches it on for a GatewayClass that refers to this MeshConfig. An XMesh switches it on by itself. While
	// it is off, parents of kind Service are ignored.
	//
	// +optional
	// +kubebuilder:default=false
	Enabled *bool `json:"enabled,omitempty"`

	// ConsumerRoutes says whether a route may refer to a Service in another namespace. Such a route applies to the
	// requests of its own namespace only. While they are allowed, the operator watches all pods. Where backends see the
	// node's address, such a route can bypass their NetworkPolicies.
	//
	// +optional
	// +kubebuilder:default=Deny
	ConsumerRoutes ConsumerRoutePolicy `json:"consumerRoutes,omitempty"`

	// FailureMode says what happens to new connections while Envoy is not running on a node. With `Open` they reach the
	// Service without its routes and filters, and `Closed` refuses them. The `failureMode` of an HTTPFilter is another
	// setting: it is about the server that the filter calls.
	//
	// +optional
	// +kubebuilder:default=Open
	FailureMode MeshFailureMode `json:"failureMode,omitempty"`

	// Identity configures the certificates for Services whose ServicePolicy sets `mtls`.
	//
	// +optional
	Identity *MeshIdentity `json:"identity,omitempty"`
}

// MeshIdentity configures the certificates with which pods, Gateways and Services prove who they are. It is experimental.
type MeshIdentity struct {
	// TrustDomain begins each SPIFFE ID. Requests to enrolled Services can fail while it changes. Default:
	// `cluster.local`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9._-]*[a-z0-9])?$`
	TrustDomain *string `json:"trustDomain,omitempty"`

	// PeerBundles are the names of ClusterTrustBundles with further roots. Each of these roots can issue any identity.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	PeerBundles []TrustBundleName `json:"peerBundles,omitempty"`
}

// TrustBundleName is the name of a ClusterTrustBundle.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=1024
type TrustBundleName string

// ConsumerRoutePolicy says whether routes may refer to a Service in another namespace as their parent.
//
// +kubebuilder:validation:Enum=Allow;Deny
type ConsumerRoutePolicy string

const (
	// ConsumerRoutePolicyAllow allows them.
	ConsumerRoutePolicyAllow ConsumerRoutePolicy = "Allow"
	// ConsumerRoutePolicyDeny rejects them: their status says so.
	ConsumerRoutePolicyDeny ConsumerRoutePolicy = "Deny"
)

// MeshFailureMode says what happens to requests while Envoy is not running on a node.
//
// +kubebuilder:validation:Enum=Open;Closed
type MeshFailureMode string

const (
	// MeshFailureModeOpen sends them to the Service as if it had no routes.
	MeshFailureModeOpen MeshFailureMode = "Open"
	// MeshFailureModeClosed refuses the connections.
	MeshFailureModeClosed MeshFailureMode = "Closed"
)
