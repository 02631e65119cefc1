package v1

import (
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Proxy configures the deployment of Envoys: a Deployment or DaemonSet and a Service for each Gateway, in the namespace
// of the Gateway.
//
// Labels and annotations for all of these objects are in `spec.infrastructure` of the Gateway.
//
// +kubebuilder:validation:XValidation:message="volumeMounts can only name volumes",rule="!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name))"
// +kubebuilder:validation:XValidation:message="volumeMounts of initContainers can only name volumes",rule="!has(self.initContainers) || self.initContainers.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name)))"
// +kubebuilder:validation:XValidation:message="volumeMounts of sidecars can only name volumes",rule="!has(self.sidecars) || self.sidecars.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name)))"
// +kubebuilder:validation:XValidation:message="sidecars and initContainers need different names",rule="!has(self.sidecars) || !has(self.initContainers) || self.sidecars.all(s, !self.initContainers.exists(c, c.name == s.name))"
type Proxy struct {
	// Kind is the Envoys' workload kind. When it changes, the old Envoys serve until the new ones are available. A DaemonSet
	// ignores `replicas`, `autoscaling` and `disruption`. Default: Deployment.
	//
	// +optional
	Kind *ProxyKind `json:"kind,omitempty"`

	// Network says whether Envoys also bind their listeners' ports on their nodes. A Gateway's own MeshConfig needs the class's
	// `hostAccess` for that. A Gateway that requests only addresses with routability `Cluster` always has Pod. Default: Pod.
	//
	// +optional
	Network *ProxyNetwork `json:"network,omitempty"`

	// Image is Envoy's image. Default: the one that this version of Gatewright is tested with.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image *string `json:"image,omitempty"`

	// ImagePullSecrets are the names of Secrets in the Gateway's namespace with credentials for the image's registry.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=8
	ImagePullSecrets []ObjectName `json:"imagePullSecrets,omitempty"`

	// Replicas is the number of Envoys of each Gateway. It is ignored if `autoscaling` is set, but a Gateway's own `replicas`
	// replaces its class's `autoscaling`. Default: 1.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	Replicas *int32 `json:"replicas,omitempty"`

	// Autoscaling adapts the number of Envoys to their load. Default: the number is `replicas`.
	//
	// +optional
	Autoscaling *ProxyAutoscaling `json:"autoscaling,omitempty"`

	// Disruption says how many Envoys of a Gateway may be unavailable while nodes are drained. Default: one, if there
	// are several.
	//
	// +optional
	Disruption *ProxyDisruption `json:"disruption,omitempty"`

	// Resources are the resource requests and limits of each Envoy. Default: requests of 100m CPU and 256Mi memory, and a limit
	// of 2Gi memory unless more is requested. A limit of 0 means none. Envoy refuses new requests before it reaches its memory
	// limit, even one from a LimitRange. Without a limit, it uses at most twice its memory request or 2 GiB, whichever is larger.
	//
	// +optional
	Resources *ProxyResources `json:"resources,omitempty"`

	// Concurrency is the number of worker threads of each Envoy. Default: the CPU limit, rounded up; 2 without a limit.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=256
	Concurrency *int32 `json:"concurrency,omitempty"`

	// SplitRouteTables says which route tables are divided into parts, so that Envoy rebuilds only one part when a route
	// changes.
	//
	// +optional
	SplitRouteTables *SplitRouteTables `json:"splitRouteTables,omitempty"`

	// Env sets Envoy's environment variables, for extensions. Modules in Go need `GODEBUG: cgocheck=0`.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:message="names must consist of letters, digits and _",rule="self.all(name, name.matches('^[A-Za-z_][A-Za-z0-9_]*$'))"
	// +kubebuilder:validation:XValidation:message="POD_NAME, POD_NAMESPACE and TMPDIR are reserved",rule="!('POD_NAME' in self || 'POD_NAMESPACE' in self || 'TMPDIR' in self)"
	Env map[string]string `json:"env,omitempty"`

	// WatchContainerMemory lets Envoy end paused downloads before the kernel's buffers get its container killed. Envoy then
	// does not start in a container that sees no memory cgroup of its own, as in some sandboxes. Default: true.
	//
	// +optional
	WatchContainerMemory *bool `json:"watchContainerMemory,omitempty"`

	// DrainSeconds is how long a terminating Envoy still serves, while it asks clients to reconnect. Load balancers must remove
	// it within this time. With 0 it exits at once and aborts its requests. Default: 60.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=3600
	DrainSeconds *int32 `json:"drainSeconds,omitempty"`

	// MinReadySeconds is how long a new Envoy must be ready before an old one is terminated. Load balancers must add it
	// within this time. Default: 0.
	//
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=3600
	MinReadySeconds *int32 `json:"minReadySeconds,omitempty"`

	// RollingUpdate says how many Envoys an update replaces at once. For a DaemonSet, `maxSurge` or `maxUnavailable` must be 0.
	// Default: one additional Envoy; with host ports, one unavailable Envoy.
	//
	// +optional
	RollingUpdate *ProxyRollingUpdate `json:"rollingUpdate,omitempty"`

	// LogLevel is the lowest level that Envoy logs. With debug and trace it logs headers, credentials included. Default:
	// warn.
	//
	// +optional
	LogLevel *ProxyLogLevel `json:"logLevel,omitempty"`

	// PodAnnotations are added to Envoys' pods.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	PodAnnotations map[string]string `json:"podAnnotations,omitempty"`

	// PodLabels are added to Envoys' pods.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	PodLabels map[string]string `json:"podLabels,omitempty"`

	// ServiceAccount configures the ServiceAccount of Envoys' pods. Only a class can set it.
	//
	// +optional
	ServiceAccount *ProxyServiceAccount `json:"serviceAccount,omitempty"`

	// Volumes are additional volumes of Envoys' pods. Only a class can set them.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	Volumes []ProxyVolume `json:"volumes,omitempty"`

	// VolumeMounts are the volumes that Envoy mounts. Only a class can set them.
	//
	// +optional
	// +listType=map
	// +listMapKey=mountPath
	// +kubebuilder:validation:MaxItems=16
	VolumeMounts []ProxyVolumeMount `json:"volumeMounts,omitempty"`

	// InitContainers run to completion, in this order, before the sidecars and Envoy start. Only a class can set them.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	InitContainers []ProxyContainer `json:"initContainers,omitempty"`

	// Sidecars start before Envoy, and stop after it has drained. Only a class can set them.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	Sidecars []ProxyContainer `json:"sidecars,omitempty"`

	// Service configures the Service of a Gateway.
	//
	// +optional
	Service *ProxyService `json:"service,omitempty"`

	// Scheduling says on which nodes Envoys run.
	//
	// +optional
	Scheduling *ProxyScheduling `json:"scheduling,omitempty"`

	// Patches change the objects that run Envoys, in this order, and after all other settings. While a patch is invalid,
	// the objects of its kind stay as they are. Only a class can set them.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Patches []ProxyPatch `json:"patches,omitempty"`
}

// ProxyAutoscaling adapts the number of Envoys to their load with a HorizontalPodAutoscaler.
//
// +kubebuilder:validation:XValidation:message="minReplicas must not be more than maxReplicas",rule="!has(self.minReplicas) || self.minReplicas <= self.maxReplicas"
type ProxyAutoscaling struct {
	// MinReplicas is the minimum number of Envoys. Default: 2.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MinReplicas *int32 `json:"minReplicas,omitempty"`

	// MaxReplicas is the maximum number of Envoys.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MaxReplicas int32 `json:"maxReplicas"`

	// TargetCPUPercent is the target CPU utilization, in percent of an Envoy's CPU request. Default: 80.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	TargetCPUPercent *int32 `json:"targetCPUPercent,omitempty"`

	// TargetMemoryPercent is an additional target, in percent of an Envoy's memory request. Default: none.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	TargetMemoryPercent *int32 `json:"targetMemoryPercent,omitempty"`

	// Behavior limits how fast the number of Envoys rises and falls. Default: that of Kubernetes.
	//
	// +optional
	Behavior *autoscalingv2.HorizontalPodAutoscalerBehavior `json:"behavior,omitempty"`
}

// ProxyDisruption says how many Envoys of a Gateway may be unavailable while nodes are drained. It configures a
// PodDisruptionBudget.
type ProxyDisruption struct {
	// MaxUnavailable is the maximum number of unavailable Envoys. With 0, no node with such an Envoy can be drained.
	//
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	MaxUnavailable int32 `json:"maxUnavailable"`
}

// ProxyResources are the resource requests and limits of a container, by the name of the resource: `cpu`, `memory`.
type ProxyResources struct {
	// Requests are the resources that are reserved for it.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=16
	Requests map[string]resource.Quantity `json:"requests,omitempty"`

	// Limits are the maximum that it can use. 0 removes an inherited limit.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=16
	Limits map[string]resource.Quantity `json:"limits,omitempty"`
}

// ProxyService configures the Service of a Gateway.
//
// +kubebuilder:validation:XValidation:message="loadBalancerClass needs type LoadBalancer",rule="!has(self.loadBalancerClass) || !has(self.type) || self.type == 'LoadBalancer'"
// +kubebuilder:validation:XValidation:message="two ipFamilies cannot be SingleStack, nor the same",rule="!has(self.ipFamilies) || size(self.ipFamilies) < 2 || (self.ipFamilies[0] != self.ipFamilies[1] && (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy != 'SingleStack'))"
// +kubebuilder:validation:XValidation:message="externalTrafficPolicy has no meaning for type ClusterIP",rule="!has(self.externalTrafficPolicy) || !has(self.type) || self.type != 'ClusterIP'"
// +kubebuilder:validation:XValidation:message="loadBalancerSourceRanges needs type LoadBalancer",rule="!has(self.loadBalancerSourceRanges) || !has(self.type) || self.type == 'LoadBalancer'"
// +kubebuilder:validation:XValidation:message="udp needs type LoadBalancer",rule="!has(self.udp) || !has(self.type) || self.type == 'LoadBalancer'"
// +kubebuilder:validation:XValidation:message="nodePorts has no meaning for type ClusterIP",rule="!has(self.nodePorts) || !has(self.type) || self.type != 'ClusterIP'"
type ProxyService struct {
	// Type is the type of the Service. An IP address in `spec.addresses` of the Gateway becomes the `loadBalancerIP` of a
	// LoadBalancer, whose controller may assign it, or the `clusterIP` of a ClusterIP. A NodePort uses the nodes' addresses. A
	// Gateway that requests only addresses with routability `Cluster` always gets a ClusterIP. Default: LoadBalancer.
	//
	// +optional
	Type *ProxyServiceType `json:"type,omitempty"`

	// LoadBalancerClass selects the controller that creates the load balancer. It cannot be changed once the Service
	// exists.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	LoadBalancerClass *string `json:"loadBalancerClass,omitempty"`

	// LoadBalancerSourceRanges are the client networks that the load balancer admits, such as `203.0.113.0/24`. They do not
	// apply to node ports. Default: all.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=256
	LoadBalancerSourceRanges []ProxySourceRange `json:"loadBalancerSourceRanges,omitempty"`

	// AllocateLoadBalancerNodePorts says whether a LoadBalancer also gets node ports, by which clients can bypass
	// `loadBalancerSourceRanges`. Set it to false if the load balancer does not need them. Default: true.
	//
	// +optional
	AllocateLoadBalancerNodePorts *bool `json:"allocateLoadBalancerNodePorts,omitempty"`

	// NodePorts are fixed node ports for listener ports. Only one Gateway in a cluster can have each. Default: Kubernetes
	// chooses them.
	//
	// +optional
	// +listType=map
	// +listMapKey=port
	// +listMapKey=protocol
	// +kubebuilder:validation:MaxItems=64
	NodePorts []ProxyNodePort `json:"nodePorts,omitempty"`

	// UDP gives the UDP ports a load balancer of their own, for providers that cannot combine them with TCP. Default: one
	// load balancer has all ports.
	//
	// +optional
	UDP *ProxyUDPService `json:"udp,omitempty"`

	// ExternalTrafficPolicy says whether nodes forward external traffic to Envoys on other nodes. Envoys see the
	// addresses of clients only with `Local`. Default: Local for the type LoadBalancer, otherwise Cluster.
	//
	// +optional
	ExternalTrafficPolicy *ProxyExternalTrafficPolicy `json:"externalTrafficPolicy,omitempty"`

	// InternalTrafficPolicy says whether pods reach Envoys on other nodes by the cluster IP. With `Local`, pods on a node
	// without an Envoy cannot connect. Default: Cluster.
	//
	// +optional
	// +kubebuilder:validation:Enum=Cluster;Local
	InternalTrafficPolicy *string `json:"internalTrafficPolicy,omitempty"`

	// TrafficDistribution makes nodes prefer nearby Envoys. Before Kubernetes 1.34 there is only `PreferClose`, which means
	// `PreferSameZone`. Default: they use all Envoys.
	//
	// +optional
	// +kubebuilder:validation:Enum=PreferClose;PreferSameZone;PreferSameNode
	TrafficDistribution *string `json:"trafficDistribution,omitempty"`

	// IPFamilyPolicy says whether a Gateway has IPv4 and IPv6 addresses. Default: PreferDualStack, which means both if
	// the cluster has both.
	//
	// +optional
	IPFamilyPolicy *ProxyIPFamilyPolicy `json:"ipFamilyPolicy,omitempty"`

	// IPFamilies are the Service's IP families in order. The first cannot be changed once the Service exists. Default:
	// those of the cluster.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=2
	IPFamilies []ProxyIPFamily `json:"ipFamilies,omitempty"`

	// Labels are added to the Service.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations are added to the Service. Most load balancer controllers read their settings from them.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// ProxySourceRange is a network in CIDR notation.
//
// +kubebuilder:validation:MaxLength=49
// +kubebuilder:validation:Pattern=`^([0-9]{1,3}(\.[0-9]{1,3}){3}/([12]?[0-9]|3[0-2])|[0-9a-fA-F]*:[0-9a-fA-F:]+/([1-9]?[0-9]|1[01][0-9]|12[0-8]))$`
type ProxySourceRange string

// ProxyNodePort is the node port for a port of a Gateway.
type ProxyNodePort struct {
	// Port is the port of a listener.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port"`

	// Protocol is TCP or UDP.
	//
	// +optional
	// +kubebuilder:default=TCP
	// +kubebuilder:validation:Enum=TCP;UDP
	Protocol string `json:"protocol,omitempty"`

	// NodePort must be in the cluster's range, by default 30000 to 32767.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort int32 `json:"nodePort"`
}

// ProxyUDPService configures the Service for the UDP ports of a Gateway. Its other settings are those of the main Service.
type ProxyUDPService struct {
	// Annotations replace `service.annotations` for this Service.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// ProxyServiceType is the type of the Service of a Gateway.
//
// +kubebuilder:validation:Enum=LoadBalancer;NodePort;ClusterIP
type ProxyServiceType string

const (
	// ProxyServiceTypeLoadBalancer creates a load balancer of the cluster's provider.
	ProxyServiceTypeLoadBalancer ProxyServiceType = "LoadBalancer"
	// ProxyServiceTypeNodePort opens a port on each node.
	ProxyServiceTypeNodePort ProxyServiceType = "NodePort"
	// ProxyServiceTypeClusterIP is reachable only inside the cluster.
	ProxyServiceTypeClusterIP ProxyServiceType = "ClusterIP"
)

// ProxyExternalTrafficPolicy says whether nodes forward external traffic to Envoys on other nodes.
//
// +kubebuilder:validation:Enum=Cluster;Local
type ProxyExternalTrafficPolicy string

const (
	// ProxyExternalTrafficPolicyCluster lets every node accept traffic.
	ProxyExternalTrafficPolicyCluster ProxyExternalTrafficPolicy = "Cluster"
	// ProxyExternalTrafficPolicyLocal lets only nodes with an Envoy accept traffic, which preserves the client's
	// address.
	ProxyExternalTrafficPolicyLocal ProxyExternalTrafficPolicy = "Local"
)

// ProxyIPFamilyPolicy says whether a Service has addresses of both families.
//
// +kubebuilder:validation:Enum=SingleStack;PreferDualStack;RequireDualStack
type ProxyIPFamilyPolicy string

const (
	// ProxyIPFamilyPolicySingleStack has addresses of one family.
	ProxyIPFamilyPolicySingleStack ProxyIPFamilyPolicy = "SingleStack"
	// ProxyIPFamilyPolicyPreferDualStack has addresses of both families if the cluster has both.
	ProxyIPFamilyPolicyPreferDualStack ProxyIPFamilyPolicy = "PreferDualStack"
	// ProxyIPFamilyPolicyRequireDualStack requires addresses of both families; a cluster with one family assigns none.
	ProxyIPFamilyPolicyRequireDualStack ProxyIPFamilyPolicy = "RequireDualStack"
)

// ProxyIPFamily is a family of addresses.
//
// +kubebuilder:validation:Enum=IPv4;IPv6
type ProxyIPFamily string

const (
	// ProxyIPFamilyIPv4 are addresses such as 192.0.2.1.
	ProxyIPFamilyIPv4 ProxyIPFamily = "IPv4"
	// ProxyIPFamilyIPv6 are addresses such as 2001:db8::1.
	ProxyIPFamilyIPv6 ProxyIPFamily = "IPv6"
)

// ProxyScheduling says on which nodes Envoys run.
type ProxyScheduling struct {
	// NodeSelector are labels that a node must have.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=16
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// Tolerations let Envoys run on nodes with taints.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// Affinity is the affinity of Envoys' pods.
	//
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// TopologySpreadConstraints apply to Envoys' pods. A constraint without a `labelSelector` selects the Envoys of the same
	// Gateway. Default: a Deployment spreads them over nodes if possible, and over zones unless `affinity` has a
	// `podAntiAffinity`.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`

	// PriorityClassName is the PriorityClass of Envoys' pods.
	//
	// +optional
	PriorityClassName *ObjectName `json:"priorityClassName,omitempty"`
}

// ObjectName is the name of an object.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=253
// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
type ObjectName string
