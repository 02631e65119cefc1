package v1

// ProxyPatch changes the objects of one kind that the operator creates.
type ProxyPatch struct {
	// Kind is the kind of the objects. `TrialPod` is the Pod in which the operator tests a module.
	//
	// +required
	// +kubebuilder:validation:Enum=Deployment;DaemonSet;Service;ServiceAccount;HorizontalPodAutoscaler;PodDisruptionBudget;TrialPod
	Kind string `json:"kind"`

	// Type says how lists are merged. StrategicMerge merges containers, volumes and the like by their keys, as `kubectl
	// patch` does. JSONMerge replaces each list. Default: StrategicMerge.
	//
	// +optional
	// +kubebuilder:validation:Enum=StrategicMerge;JSONMerge
	Type string `json:"type,omitempty"`

	// Value has the fields to change, from the object's root, such as `{metadata: {labels: {team: edge}}}`. A null removes its
	// field.
	//
	// +required
	Value ProxyPatchValue `json:"value"`
}

// ProxyPatchValue is a part of a Kubernetes object.
//
// +kubebuilder:pruning:PreserveUnknownFields
type ProxyPatchValue struct{}
