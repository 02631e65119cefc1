package v1

// RBAC authorizes requests: it allows or denies them by client and by what they request. If its policies use only principals
// with `cidr` (an IP allowlist or denylist), it also guards TCP, TLS and UDP.
type RBAC struct {
	// Action is `ALLOW` to allow only requests that match a policy, or `DENY` to deny them. The prefix `ACTION_` is optional;
	// `ACTION_UNSPECIFIED` means `ALLOW`.
	//
	// +optional
	// +kubebuilder:default=ALLOW
	Action RBACAction `json:"action,omitempty"`

	// Mode is `ENFORCE`, or `AUDIT` to only count denied requests in Envoy's statistics. The prefix `MODE_` is optional;
	// `MODE_UNSPECIFIED` means `ENFORCE`.
	//
	// +optional
	// +kubebuilder:default=ENFORCE
	Mode RBACMode `json:"mode,omitempty"`

	// Policies match requests.
	//
	// +required
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	Policies []RBACPolicy `json:"policies"`
}

// RBACAction says what happens to requests that match a policy.
//
// +kubebuilder:validation:Enum=ALLOW;DENY;ACTION_UNSPECIFIED;ACTION_ALLOW;ACTION_DENY
type RBACAction string

const (
	// RBACActionAllow allows only requests that match a policy.
	RBACActionAllow RBACAction = "ALLOW"
	// RBACActionDeny denies requests that match a policy.
	RBACActionDeny RBACAction = "DENY"
)

// RBACMode says whether denied requests are refused.
//
// +kubebuilder:validation:Enum=ENFORCE;AUDIT;MODE_UNSPECIFIED;MODE_ENFORCE;MODE_AUDIT
type RBACMode string

// RBACPolicy matches a request if one of its principals and one of its permissions match.
type RBACPolicy struct {
	// Name is the name of the policy.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// Principals match the client. Default: any client.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Principals []RBACPrincipal `json:"principals,omitempty"`

	// Permissions match the request. Default: any request.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Permissions []RBACPermission `json:"permissions,omitempty"`
}

// RBACPrincipal matches clients. All given fields must match.
//
// +kubebuilder:validation:MinProperties=1
type RBACPrincipal struct {
	// SPIFFEID is the URI in the client's certificate, for example `spiffe://cluster.local/ns/shop/sa/cart`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^spiffe://.`
	SPIFFEID *string `json:"spiffeId,omitempty"`

	// Namespace is the namespace in the SPIFFE ID of the client's certificate.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Namespace *string `json:"namespace,omitempty"`

	// CIDR is a range of client addresses, for example `192.0.2.0/24`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[0-9a-fA-F:.]+/[0-9]+$`
	CIDR *string `json:"cidr,omitempty"`

	// Countries match a client in any of them, according to the class's `geoIP.countryDatabase`. They never match an address
	// that the database does not know.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=256
	Countries []CountryCode `json:"countries,omitempty"`

	// ASNs match a client in any of these autonomous systems, according to the class's `geoIP.asnDatabase`.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=256
	ASNs []ASN `json:"asns,omitempty"`

	// Claim is a claim of the client's JSON Web Token, which an earlier `jwt` or `oidc` has verified.
	//
	// +optional
	Claim *ClaimMatch `json:"claim,omitempty"`
}

// ClaimMatch matches a claim of a JSON Web Token.
type ClaimMatch struct {
	// Name is the name of the claim. A dot selects a nested claim, or is part of the name, as in `https://example.com/role`.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	Name string `json:"name"`

	// Value must equal the claim, an item of a list, or one word of `scope` or `scp`. `true`, `false`, `null` and numbers also
	// match those JSON values; with `ALLOW`, only numbers below 2^53.
	//
	// +required
	// +kubebuilder:validation:MaxLength=1024
	Value string `json:"value"`
}

// RBACPermission matches requests. All given fields must match.
//
// +kubebuilder:validation:MinProperties=1
// +kubebuilder:validation:XValidation:message="path and pathPrefix cannot be combined",rule="!(has(self.path) && has(self.pathPrefix))"
type RBACPermission struct {
	// Path is the path without query parameters.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^/`
	Path *string `json:"path,omitempty"`

	// PathPrefix is the beginning of the path: `/admin` matches `/admin` and `/admin/users`, but not `/administration`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^/`
	PathPrefix *string `json:"pathPrefix,omitempty"`

	// Method is the method, for example `POST`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[A-Z]+$`
	Method *string `json:"method,omitempty"`

	// Header is a header with an exact value.
	//
	// +optional
	Header *HeaderValueMatch `json:"header,omitempty"`
}

// HeaderValueMatch matches a header.
type HeaderValueMatch struct {
	// Name is the name of the header.
	//
	// +required
	Name HeaderName `json:"name"`

	// Value is its value.
	//
	// +required
	// +kubebuilder:validation:MaxLength=4096
	Value string `json:"value"`
}
