package v1

// GeoIP tells the backend where the client is, from the databases of the GatewayClass. Envoy removes these headers from
// what the client sends, so a request has none if the database does not know its address.
//
// +kubebuilder:validation:MinProperties=1
type GeoIP struct {
	// CountryHeader is the header for the country's code of ISO 3166-1, such as `DE`.
	//
	// +optional
	CountryHeader *HeaderName `json:"countryHeader,omitempty"`

	// ASNHeader is the header for the number of the autonomous system, such as `64496`.
	//
	// +optional
	ASNHeader *HeaderName `json:"asnHeader,omitempty"`
}

// CountryCode is a code of ISO 3166-1 with two capital letters, such as `DE`.
//
// +kubebuilder:validation:MaxLength=2
// +kubebuilder:validation:Pattern=`^[A-Z]{2}$`
type CountryCode string

// ASN is the number of an autonomous system.
//
// +kubebuilder:validation:Minimum=1
// +kubebuilder:validation:Maximum=4294967295
type ASN int64

// GeoIPPolicy names the databases, in MaxMind's format, in which `geoIP` and `rbac` of HTTPFilters look up clients. With
// it, the pods of the class's Gateways get the agent as a sidecar.
//
// +kubebuilder:validation:MinProperties=1
type GeoIPPolicy struct {
	// CountryDatabase has the countries of addresses, as GeoLite2 Country and City do.
	//
	// +optional
	CountryDatabase *GeoIPDatabase `json:"countryDatabase,omitempty"`

	// ASNDatabase has the autonomous systems of addresses, as GeoLite2 ASN does.
	//
	// +optional
	ASNDatabase *GeoIPDatabase `json:"asnDatabase,omitempty"`
}

// GeoIPDatabase says where the operator gets a database of at most 256 MiB. `modules.fetch` applies to it.
type GeoIPDatabase struct {
	// URL is where the database comes from: `oci://`, `https://`, `http://` or `file://`. Without a scheme it is an OCI
	// image. It leads to a `.mmdb` file, or to an archive or image with one.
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

	// CredentialsSecret is a Secret in the MeshConfig's namespace: with the entries `username` and `password` for
	// `https://`, or of type `kubernetes.io/dockerconfigjson` for an image.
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
