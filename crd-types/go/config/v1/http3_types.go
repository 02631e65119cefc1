package v1

// HTTP3 configures HTTP/3 beside HTTPS listeners.
type HTTP3 struct {
	// Enabled serves HTTP/3 on the same port number (UDP) as each HTTPS listener, and advertises it in the header `alt-svc`. The
	// listener's condition `HTTP3` says whether it is served.
	//
	// +required
	Enabled bool `json:"enabled"`

	// AdvertisedPort is the UDP port in `alt-svc`, for a Gateway whose HTTPS port is behind a device that changes port
	// numbers. Default: the port of the Gateway's Service, or in standalone mode the one that Envoy binds.
	//
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	AdvertisedPort *int32 `json:"advertisedPort,omitempty"`
}
