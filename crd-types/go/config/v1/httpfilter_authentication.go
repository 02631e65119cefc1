package v1

// BasicAuth requires a user name and a password.
type BasicAuth struct {
	// UsersFrom is the Secret with the users, in the format of `htpasswd -s`: `name:{SHA}hash` in each line.
	//
	// +required
	UsersFrom SecretKeyReference `json:"usersFrom"`

	// Realm is what browsers show when they ask for the password.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^[ -~]*$`
	Realm *string `json:"realm,omitempty"`

	// ForwardUserHeader is the header in which the backend gets the name of the user.
	//
	// +optional
	ForwardUserHeader *HeaderName `json:"forwardUserHeader,omitempty"`

	// ForwardPassword says whether later filters, the backend and mirrors get the header `Authorization`, which has the
	// password. Default: `true`.
	//
	// +optional
	ForwardPassword *bool `json:"forwardPassword,omitempty"`
}

// APIKeyAuth requires an API key.
type APIKeyAuth struct {
	// KeysFrom is the Secret with the keys. Each entry is a client: its name is the name of the client, and its value the
	// key.
	//
	// +required
	KeysFrom SecretReference `json:"keysFrom"`

	// Header is the header with the key. `Bearer ` before the key is ignored.
	//
	// +optional
	// +kubebuilder:default=x-api-key
	Header HeaderName `json:"header,omitempty"`

	// ForwardClientHeader is the header in which the backend gets the name of the client. The key is then removed.
	//
	// +optional
	ForwardClientHeader *HeaderName `json:"forwardClientHeader,omitempty"`
}

// JWT requires a valid JSON Web Token of one of the providers.
type JWT struct {
	// Providers are who issues tokens.
	//
	// +required
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	Providers []JWTProvider `json:"providers"`

	// Optional also allows requests without a token. A request with an invalid token is still refused.
	//
	// +optional
	Optional bool `json:"optional,omitempty"`

	// AllowCORSPreflight lets CORS preflight requests pass without a token, for a backend that answers them itself.
	// Browsers send no credentials with them.
	//
	// +optional
	AllowCORSPreflight bool `json:"allowCorsPreflight,omitempty"`
}

// JWTProvider issues JSON Web Tokens.
type JWTProvider struct {
	// Name is the name of the provider.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// Issuer is the claim `iss` of its tokens.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	Issuer string `json:"issuer"`

	// Audiences are values of the claim `aud`, one of which a token must have. Default: it is not checked.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=2048
	Audiences []string `json:"audiences,omitempty"`

	// KeysFrom is the ConfigMap or Secret with the provider's public keys, a JSON Web Key Set. Default: the operator
	// fetches them.
	//
	// +optional
	KeysFrom *KeyReference `json:"keysFrom,omitempty"`

	KeySource `json:",inline"`

	// TokenFrom says where requests have the token. Default: after `Bearer ` in the header `Authorization`, or in the
	// query parameter `access_token`.
	//
	// +optional
	TokenFrom *TokenSources `json:"tokenFrom,omitempty"`

	// ClaimsToHeaders are headers in which the backend gets claims. Clients cannot set them.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	ClaimsToHeaders []ClaimToHeader `json:"claimsToHeaders,omitempty"`

	// ForwardToken also sends the token to the backend. A token in a cookie is sent even without it.
	//
	// +optional
	ForwardToken bool `json:"forwardToken,omitempty"`
}

// TokenSources are the places in which a request can have a token.
//
// +kubebuilder:validation:MinProperties=1
type TokenSources struct {
	// Headers are request headers.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	Headers []TokenHeader `json:"headers,omitempty"`

	// Cookies are the names of cookies.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	Cookies []HeaderName `json:"cookies,omitempty"`

	// QueryParameters are the names of query parameters.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=256
	// +kubebuilder:validation:items:Pattern=`^[-A-Za-z0-9._~]+$`
	QueryParameters []string `json:"queryParameters,omitempty"`
}

// TokenHeader is a header with a token.
type TokenHeader struct {
	// Name is the name of the header.
	//
	// +required
	Name HeaderName `json:"name"`

	// Prefix is the text before the token, with its space: `Bearer `. Default: none.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[ -~]*$`
	Prefix string `json:"prefix,omitempty"`
}

// ClaimToHeader copies a claim to a request header.
type ClaimToHeader struct {
	// Claim is the name of the claim. A dot separates an object from its member, or is part of a name, as in
	// `https://example.com/role`. Lists and objects are sent as JSON in base64.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	Claim string `json:"claim"`

	// Header is the name of the header.
	//
	// +required
	Header HeaderName `json:"header"`
}
