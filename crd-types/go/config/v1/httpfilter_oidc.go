package v1

// OIDC authenticates browser users with an OpenID Connect provider, and keeps their sessions in cookies.
//
// +kubebuilder:validation:XValidation:message="exactly one of clientID and clientIDFrom must be given",rule="has(self.clientID) != has(self.clientIDFrom)"
type OIDC struct {
	// Issuer is the URL of the provider, exactly as in the claim `iss` of its tokens.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	Issuer string `json:"issuer"`

	// Tenants are the IDs of the tenants whose users can log in. They apply to issuers with the placeholder `{tenantid}`, such
	// as Entra's `organizations` and `common`.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=64
	// +kubebuilder:validation:items:Pattern=`^[A-Za-z0-9][-A-Za-z0-9._]*$`
	Tenants []string `json:"tenants,omitempty"`

	// ClientID is the application's OAuth client ID.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^[!-~]+$`
	ClientID string `json:"clientID,omitempty"`

	// ClientIDFrom is the Secret with the client ID, in place of `clientID`. The ID is not confidential: browsers see it.
	//
	// +optional
	ClientIDFrom *ClientIDSecretReference `json:"clientIDFrom,omitempty"`

	// ClientSecretFrom is the Secret with the client secret. If it is omitted or the entry is empty, the application is a public
	// client, which relies on PKCE alone.
	//
	// +optional
	ClientSecretFrom *ClientSecretReference `json:"clientSecretFrom,omitempty"`

	// ClientAuthentication is how the provider gets the client secret: in the body, or in the header `Authorization`. Default:
	// Post, or Basic if the provider refuses Post or offers only Basic.
	//
	// +optional
	// +kubebuilder:validation:Enum=Post;Basic
	ClientAuthentication *string `json:"clientAuthentication,omitempty"`

	// Scopes are requested in addition to `openid`. Default: `email` and `profile`.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=256
	// +kubebuilder:validation:items:Pattern=`^[!#-\[\]-~]+$`
	Scopes []string `json:"scopes,omitempty"`

	// CallbackPath is where the provider sends the browser after the login. Default: `/oauth2/NAME/callback`, with the name
	// of the HTTPFilter.
	//
	// +optional
	CallbackPath *LoginPath `json:"callbackPath,omitempty"`

	// LogoutPath ends the session. Default: `/oauth2/NAME/logout`.
	//
	// +optional
	LogoutPath *LoginPath `json:"logoutPath,omitempty"`

	// LogoutAtProvider makes a logout also end the session at the provider, if it has an end-session endpoint. Default: true.
	//
	// +optional
	LogoutAtProvider *bool `json:"logoutAtProvider,omitempty"`

	// UseRefreshToken renews expired tokens with the refresh token. If false, the next page load redirects to the provider.
	// Default: true.
	//
	// +optional
	UseRefreshToken *bool `json:"useRefreshToken,omitempty"`

	// PublicPaths need no authentication. Each is shorthand for an entry in the HTTPFilter's `except` with only this path.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	PublicPaths []PublicPath `json:"publicPaths,omitempty"`

	// BearerTokens admits API clients without a session, if the header `Authorization` has a JWT from the same provider.
	//
	// +optional
	BearerTokens *BearerTokens `json:"bearerTokens,omitempty"`

	// CookieDomain shares a session among this domain and its subdomains. Default: each host has its own.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	CookieDomain *string `json:"cookieDomain,omitempty"`

	// AuthorizationEndpoint is where browsers log in. Default: from the issuer's discovery document.
	//
	// +optional
	AuthorizationEndpoint *ProviderEndpoint `json:"authorizationEndpoint,omitempty"`

	// TokenEndpoint is where Envoy gets tokens. Default: from the discovery document.
	//
	// +optional
	TokenEndpoint *ProviderEndpoint `json:"tokenEndpoint,omitempty"`

	// EndSessionEndpoint is where browsers log out at the provider. Default: from the discovery document, if any.
	//
	// +optional
	EndSessionEndpoint *ProviderEndpoint `json:"endSessionEndpoint,omitempty"`

	KeySource `json:",inline"`

	// ClaimsToHeaders are headers in which the backend gets claims of the ID token. Clients cannot set them.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	ClaimsToHeaders []ClaimToHeader `json:"claimsToHeaders,omitempty"`

	// ForwardAccessToken sends the access token to the backend, in the header `Authorization`.
	//
	// +optional
	ForwardAccessToken bool `json:"forwardAccessToken,omitempty"`

	// ForwardIDToken sends the ID token to the backend, in the header `X-ID-Token`.
	//
	// +optional
	ForwardIDToken bool `json:"forwardIDToken,omitempty"`
}

// PublicPath is a path that needs no authentication.
type PublicPath struct {
	// Type is how `value` is compared, as in a route. Default: PathPrefix.
	//
	// +optional
	// +kubebuilder:validation:Enum=Exact;PathPrefix
	Type *string `json:"type,omitempty"`

	// Value is the path.
	//
	// +required
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^/[-A-Za-z0-9/._~!$&'()*+,=:@]*$`
	Value string `json:"value"`
}

// BearerTokens says which tokens of API clients `oidc` accepts.
type BearerTokens struct {
	// Audiences are the accepted values of the claim `aud`.
	//
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=2048
	Audiences []string `json:"audiences"`
}

// ClientIDSecretReference refers to the entry of a Secret with a client ID.
type ClientIDSecretReference struct {
	SecretReference `json:",inline"`

	// Key is the Secret's key.
	//
	// +optional
	// +kubebuilder:default="client-id"
	Key DataKey `json:"key,omitempty"`
}

// ClientSecretReference refers to the entry of a Secret with a client secret.
type ClientSecretReference struct {
	SecretReference `json:",inline"`

	// Key is the Secret's key.
	//
	// +optional
	// +kubebuilder:default="client-secret"
	Key DataKey `json:"key,omitempty"`
}

// LoginPath is a path that `oidc` handles itself.
//
// +kubebuilder:validation:MaxLength=512
// +kubebuilder:validation:Pattern=`^(/[-A-Za-z0-9_~][-A-Za-z0-9._~]*)+/?$`
type LoginPath string

// ProviderEndpoint is a URL of an identity provider.
//
// +kubebuilder:validation:MaxLength=2048
// +kubebuilder:validation:Pattern=`^https?://[!-~]+$`
type ProviderEndpoint string
