package v1

// ModuleSignatures lists the signers of dynamic modules and wasm plugins. A Sigstore signature by one of them is enough.
//
// +kubebuilder:validation:XValidation:rule="has(self.publicKeys) || has(self.identities)",message="publicKeys or identities must be set"
type ModuleSignatures struct {
	// PublicKeys are ECDSA, RSA or Ed25519 keys in PEM, such as the content of `cosign.pub`.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=4096
	PublicKeys []string `json:"publicKeys,omitempty"`

	// Identities are the signers of keyless signatures.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	Identities []SignerIdentity `json:"identities,omitempty"`

	// TrustRoot is the content of a `trusted_root.json`, with the authorities and logs that vouch for `identities`. Default: the
	// bundled trust root of Sigstore's public instance.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=131072
	TrustRoot *string `json:"trustRoot,omitempty"`
}

// SignerIdentity is the identity that the certificate of a keyless signature must name.
//
// +kubebuilder:validation:XValidation:rule="has(self.subject) != has(self.subjectRegex)",message="exactly one of subject and subjectRegex must be set"
type SignerIdentity struct {
	// Issuer is the signer's OIDC provider, for example `https://token.actions.githubusercontent.com`.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Issuer string `json:"issuer"`

	// Subject is the signer's exact email address or URI.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Subject *string `json:"subject,omitempty"`

	// SubjectRegex is an RE2 regex that must match the whole subject.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	SubjectRegex *string `json:"subjectRegex,omitempty"`

	// SourceRepository is the exact URL of the repository whose CI job signed the module, for example
	// `https://github.com/example/hello`. Set it for a reusable workflow, whose subject is the same for every repository that
	// calls it.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	SourceRepository *string `json:"sourceRepository,omitempty"`
}
