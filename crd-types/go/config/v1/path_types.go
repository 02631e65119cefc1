package v1

// PathPolicy configures how request paths are normalized before a route is selected. If a path is kept unchanged, guards
// check it both as sent and as a backend might normalize it.
type PathPolicy struct {
	// EscapedSlashes says what happens to a path with an escaped slash or backslash: `%2F`, `%5C`. Default: KeepUnchanged.
	// UnescapeAndRedirect also redirects writes.
	//
	// +optional
	EscapedSlashes EscapedSlashes `json:"escapedSlashes,omitempty"`

	// RepeatedSlashes says what happens to `//` in a path. Default: Merge.
	//
	// +optional
	// +kubebuilder:validation:Enum=Merge;KeepUnchanged
	RepeatedSlashes string `json:"repeatedSlashes,omitempty"`

	// Case says whether the Exact and PathPrefix matches of a Gateway's routes are case-sensitive or case-insensitive. Rules
	// keep their precedence, and backends get the path as it was sent. Default: Sensitive.
	//
	// +optional
	// +kubebuilder:validation:Enum=Sensitive;Insensitive
	Case string `json:"case,omitempty"`
}

// EscapedSlashes says what happens to a path with an escaped slash or backslash.
//
// +kubebuilder:validation:Enum=UnescapeAndRedirect;KeepUnchanged;Reject
type EscapedSlashes string

const (
	// EscapedSlashesUnescapeAndRedirect redirects to the unescaped path.
	EscapedSlashesUnescapeAndRedirect EscapedSlashes = "UnescapeAndRedirect"
	// EscapedSlashesKeepUnchanged keeps the path, for applications that need it.
	EscapedSlashesKeepUnchanged EscapedSlashes = "KeepUnchanged"
	// EscapedSlashesReject returns 400.
	EscapedSlashesReject EscapedSlashes = "Reject"
)
