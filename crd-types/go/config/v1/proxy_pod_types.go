package v1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// ProxyRollingUpdate says how many Envoys an update replaces at once.
//
// +kubebuilder:validation:XValidation:message="maxSurge and maxUnavailable cannot both be 0",rule="(type(self.maxSurge) == int ? self.maxSurge != 0 : self.maxSurge != '0%') || (type(self.maxUnavailable) == int ? self.maxUnavailable != 0 : self.maxUnavailable != '0%')"
// +kubebuilder:validation:XValidation:message="maxSurge and maxUnavailable cannot be negative",rule="(type(self.maxSurge) == int ? self.maxSurge >= 0 : true) && (type(self.maxUnavailable) == int ? self.maxUnavailable >= 0 : true)"
type ProxyRollingUpdate struct {
	// MaxSurge is how many additional Envoys may run: a number, or a percentage such as `25%`.
	//
	// +required
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^(100|[1-9]?[0-9])%$`
	MaxSurge intstr.IntOrString `json:"maxSurge"`

	// MaxUnavailable is how many Envoys may be unavailable: a number, or a percentage such as `25%`.
	//
	// +required
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^(100|[1-9]?[0-9])%$`
	MaxUnavailable intstr.IntOrString `json:"maxUnavailable"`
}

// ProxyServiceAccount configures the ServiceAccount of a Gateway's Envoys.
type ProxyServiceAccount struct {
	// Labels are added to the ServiceAccount.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations are added to the ServiceAccount. Cloud providers read the role of a pod from them.
	//
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	Annotations map[string]string `json:"annotations,omitempty"`
}

// ProxyPartName is the name of a volume or container in Envoy's pod.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
// +kubebuilder:validation:XValidation:message="agent, config, envoy, identity, work and names that begin with gatewright are reserved",rule="!(self in ['agent', 'config', 'envoy', 'identity', 'work']) && !self.startsWith('gatewright')"
type ProxyPartName string

// ProxyVolume is a volume of Envoy's pod. The objects that it names are in the namespace of each Gateway.
//
// +kubebuilder:validation:XValidation:message="exactly one of configMap, csi, emptyDir, hostPath, persistentVolumeClaim, projected and secret must be given",rule="[has(self.configMap), has(self.csi), has(self.emptyDir), has(self.hostPath), has(self.persistentVolumeClaim), has(self.projected), has(self.secret)].exists_one(source, source)"
type ProxyVolume struct {
	// Name is the name by which containers mount the volume.
	//
	// +required
	Name ProxyPartName `json:"name"`

	// ConfigMap fills the volume from a ConfigMap.
	//
	// +optional
	ConfigMap *corev1.ConfigMapVolumeSource `json:"configMap,omitempty"`

	// CSI uses a CSI driver's volume.
	//
	// +optional
	CSI *corev1.CSIVolumeSource `json:"csi,omitempty"`

	// EmptyDir is a directory that lives as long as the pod.
	//
	// +optional
	EmptyDir *corev1.EmptyDirVolumeSource `json:"emptyDir,omitempty"`

	// HostPath is a path on the node.
	//
	// +optional
	HostPath *corev1.HostPathVolumeSource `json:"hostPath,omitempty"`

	// PersistentVolumeClaim uses an existing claim.
	//
	// +optional
	PersistentVolumeClaim *corev1.PersistentVolumeClaimVolumeSource `json:"persistentVolumeClaim,omitempty"`

	// Projected combines several sources, such as a ServiceAccount token.
	//
	// +optional
	Projected *corev1.ProjectedVolumeSource `json:"projected,omitempty"`

	// Secret fills the volume from a Secret.
	//
	// +optional
	Secret *corev1.SecretVolumeSource `json:"secret,omitempty"`
}

// ProxyVolumeMount mounts one of `volumes` in a container.
type ProxyVolumeMount struct {
	// Name is the name of the volume.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`

	// MountPath is its absolute path in the container.
	//
	// +required
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^(/[^/:]+)+$`
	MountPath string `json:"mountPath"`

	// SubPath is the file or directory of the volume to mount. Default: all of it.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=256
	SubPath *string `json:"subPath,omitempty"`

	// ReadOnly mounts the volume read-only. Default: false.
	//
	// +optional
	ReadOnly *bool `json:"readOnly,omitempty"`
}

// ProxyContainer is an additional container in Envoy's pod.
type ProxyContainer struct {
	// Name is its name.
	//
	// +required
	Name ProxyPartName `json:"name"`

	// Image is its image.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image"`

	// Command replaces the image's entrypoint.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Command []string `json:"command,omitempty"`

	// Args are the arguments of the entrypoint.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Args []string `json:"args,omitempty"`

	// Env are its environment variables.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Env []corev1.EnvVar `json:"env,omitempty"`

	// Resources are its resource requests and limits. Default: requests of 10m CPU and 32Mi memory.
	//
	// +optional
	Resources *ProxyResources `json:"resources,omitempty"`

	// VolumeMounts are the volumes that it mounts.
	//
	// +optional
	// +listType=map
	// +listMapKey=mountPath
	// +kubebuilder:validation:MaxItems=16
	VolumeMounts []ProxyVolumeMount `json:"volumeMounts,omitempty"`

	// SecurityContext replaces the defaults field by field: non-root, no capabilities, no privilege escalation, and a read-only
	// root file system.
	//
	// +optional
	SecurityContext *corev1.SecurityContext `json:"securityContext,omitempty"`
}
