package v1

// GeoIP adds headers with the client's location, from the GatewayClass's databases. Envoy removes a client's own copies, so
// the headers are absent if the database does not know the address.
//
// +kubebuilder:validation:MinProperties=1
type GeoIP struct {
	// CountryHeader is the header for the ISO 3166-1 country code, such as `DE`.
	//
	// +optional
	CountryHeader *HeaderName `json:"countryHeader,omitempty"`

	// ASNHeader is the header for the autonomous system number, such as `64496`.
	//
	// +optional
	ASNHeader *HeaderName `json:"asnHeader,omitempty"`
}

// CountryCode is an uppercase two-letter ISO 3166-1 code, such as `DE`.
//
// +kubebuilder:validation:MaxLength=2
// +kubebuilder:validation:Pattern=`^[A-Z]{2}$`
type CountryCode string

// ASN is an autonomous system number.
//
// +kubebuilder:validation:Minimum=1
// +kubebuilder:validation:Maximum=4294967295
type ASN int64

// GeoIPPolicy names the databases, in MaxMind's format, in which `geoIP` and `rbac` of HTTPFilters look up clients. Setting
// it adds the agent sidecar to the pods of the class's Gateways.
//
// +kubebuilder:validation:MinProperties=1
type GeoIPPolicy struct {
	// CountryDatabase maps addresses to countries, as GeoLite2 Country and City do.
	//
	// +optional
	CountryDatabase *GeoIPDatabase `json:"countryDatabase,omitempty"`

	// ASNDatabase maps addresses to autonomous systems, as GeoLite2 ASN does.
	//
	// +optional
	ASNDatabase *GeoIPDatabase `json:"asnDatabase,omitempty"`
}

// GeoIPDatabase says where the operator gets a database of at most 256 MiB. `modules.fetch` applies to it.
type GeoIPDatabase struct {
	// URL is where the database comes from: `oci://`, `https://`, `http://` or `file://`. Without a scheme it is an OCI image.
	// It points to a `.mmdb` file, or to an archive or image with one.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^((https?|file|oci)://.+|([^:]|:[^/])+)$`
	URL string `json:"url"`

	// SHA256 is the hash of the `.mmdb` file, or the digest of the image's manifest or index. It pins the database.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-f0-9]{64}$`
	SHA256 *string `json:"sha256,omitempty"`

	// CredentialsSecret is a Secret in the MeshConfig's namespace: with the keys `username` and `password` for `https://`, or of
	// type `kubernetes.io/dockerconfigjson` for an image.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	CredentialsSecret *string `json:"credentialsSecret,omitempty"`

	// RefreshInterval is how often each replica of the operator fetches the database again, from `1s` to `504h`. Default: `24h`.
	//
	// +optional
	RefreshInterval *Duration `json:"refreshInterval,omitempty"`
}

const (
	// HTTPFilterConditionDatabasesFresh says whether the last fetch of each database that the filter reads has succeeded.
	HTTPFilterConditionDatabasesFresh HTTPFilterConditionType = "DatabasesFresh"

	// HTTPFilterReasonDatabaseUnavailable is used with `DatabasesFresh` while the operator has no good database.
	HTTPFilterReasonDatabaseUnavailable HTTPFilterConditionReason = "DatabaseUnavailable"
)
