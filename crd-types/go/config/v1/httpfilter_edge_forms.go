package v1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	gatewayv1 "sigs.k8s.io/gateway-api/apis/v1"
)

// PathRewrite replaces the path of a request, or of a redirect, using a regex's capture groups.
type PathRewrite struct {
	// Pattern is an RE2 regex. If it matches any part of the path, the whole path is replaced.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Pattern string `json:"pattern"`

	// Replacement is the new path. `$1` to `$9` are the pattern's capture groups, and `$$` is a dollar sign. The query is kept.
	//
	// +required
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:Pattern=`^/`
	Replacement string `json:"replacement"`
}

// BodyLimit returns 413 if a request's body is too large. It does not buffer bodies.
type BodyLimit struct {
	// MaxSize is the maximum body size.
	//
	// +required
	MaxSize resource.Quantity `json:"maxSize"`
}

// Compression compresses responses for clients that accept it.
type Compression struct {
	// Algorithm is the encoding. Use an HTTPFilter for each one that you offer.
	//
	// +optional
	// +kubebuilder:default=Gzip
	Algorithm CompressionAlgorithm `json:"algorithm,omitempty"`

	// MinSize is the size in bytes below which responses are not compressed.
	//
	// +optional
	// +kubebuilder:default=256
	// +kubebuilder:validation:Minimum=1
	MinSize *int32 `json:"minSize,omitempty"`

	// ContentTypes are the media types to compress. Default: common text types, such as HTML, CSS, JavaScript and JSON.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=128
	// +kubebuilder:validation:items:Pattern=`^[-a-z0-9.+]+/[-a-z0-9.+_]+$`
	ContentTypes []string `json:"contentTypes,omitempty"`
}

// CompressionAlgorithm is a content encoding.
//
// +kubebuilder:validation:Enum=Gzip;Brotli;Zstd
type CompressionAlgorithm string

// ForwardAuth asks an HTTP server, such as oauth2-proxy, to authorize each request. A 2xx response allows the request; 3xx,
// 401 and 403 go to the client. For anything else, the client gets 503.
type ForwardAuth struct {
	// BackendRef is the server.
	//
	// +required
	BackendRef ServiceReference `json:"backendRef"`

	// Path is the path that the server gets. Its query may use the variables `{method}`, `{scheme}`, `{host}`, `{path}` and
	// `{url}`.
	//
	// +optional
	// +kubebuilder:default="/"
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^/[!-~]*$`
	Path string `json:"path,omitempty"`

	// Method is the method that the server gets.
	//
	// +optional
	// +kubebuilder:default=GET
	// +kubebuilder:validation:Enum=GET;HEAD;POST;PUT;PATCH;DELETE;OPTIONS
	Method string `json:"method,omitempty"`

	// Host is the `Host` header that the server gets. Default: that of the request.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=259
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?(:[0-9]{1,5})?$`
	Host *string `json:"host,omitempty"`

	// SetHeaders are additional headers that the server gets.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	SetHeaders []HeaderTemplate `json:"setHeaders,omitempty"`

	// Timeout is how long Envoy waits for the server.
	//
	// +optional
	// +kubebuilder:default="5s"
	Timeout Duration `json:"timeout,omitempty"`

	// ResponseHeaders are copied from the server's response to the backend's request. Clients cannot set them.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	ResponseHeaders []HeaderName `json:"responseHeaders,omitempty"`

	// SignInURL is where clients are redirected if the server returns 401. It may use the variables `{method}`, `{scheme}`,
	// `{host}`, `{path}` and `{url}`, which are percent-encoded in its query.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^(/|(https?|\{scheme\})://)[!-~]*$`
	SignInURL *string `json:"signInURL,omitempty"`
}

// ErrorPages replaces the bodies of error responses with pages from a Service or a ConfigMap.
//
// +kubebuilder:validation:XValidation:message="exactly one of backendRef and bodyFrom is needed",rule="has(self.backendRef) != has(self.bodyFrom)"
// +kubebuilder:validation:XValidation:message="contentType needs bodyFrom; a server states its own",rule="!has(self.contentType) || has(self.bodyFrom)"
// +kubebuilder:validation:XValidation:message="path, host and setHeaders need backendRef",rule="has(self.backendRef) || !(has(self.host) || has(self.setHeaders) || (has(self.path) && self.path != '/'))"
type ErrorPages struct {
	// BackendRef is the server of the pages.
	//
	// +optional
	BackendRef *ServiceReference `json:"backendRef,omitempty"`

	// BodyFrom is the entry of a ConfigMap with the page, as text of at most 64 KiB.
	//
	// +optional
	BodyFrom *ConfigMapKeyReference `json:"bodyFrom,omitempty"`

	// ContentType is the media type of the page in `bodyFrom`. Default: `text/html; charset=utf-8`.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=256
	// +kubebuilder:validation:Pattern=`^[!-~]+/[!-~]([ -~]*[!-~])?$`
	ContentType *string `json:"contentType,omitempty"`

	// Statuses are the status codes whose bodies are replaced.
	//
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Minimum=400
	// +kubebuilder:validation:items:Maximum=599
	Statuses []int32 `json:"statuses"`

	// StatusCode is the status that the client gets with the page: 400 or more, or 200. With 200, `statuses` must be `[404]`, and
	// the page replaces only a backend's response to GET or HEAD, never a guard's refusal. Default: the original status.
	//
	// +optional
	// +kubebuilder:validation:Minimum=200
	// +kubebuilder:validation:Maximum=599
	StatusCode *int32 `json:"statusCode,omitempty"`

	// Path is the path that the server gets. It may use the variable `{status}`, as in `/{status}.html`.
	//
	// +optional
	// +kubebuilder:default="/"
	// +kubebuilder:validation:MaxLength=2048
	// +kubebuilder:validation:Pattern=`^/[!-~]*$`
	Path string `json:"path,omitempty"`

	// Host is the `Host` header that the server gets. Default: that of the request.
	//
	// +optional
	// +kubebuilder:validation:MaxLength=259
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?(:[0-9]{1,5})?$`
	Host *string `json:"host,omitempty"`

	// SetHeaders are additional headers that the server gets.
	//
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	SetHeaders []HeaderTemplate `json:"setHeaders,omitempty"`

	// Timeout is how long Envoy waits for the server.
	//
	// +optional
	// +kubebuilder:default="5s"
	Timeout Duration `json:"timeout,omitempty"`
}

// ServiceReference refers to a port of a Service, ServiceImport or XBackend.
type ServiceReference struct {
	// Group is the backend's API group. Default: the core group.
	//
	// +optional
	Group *gatewayv1.Group `json:"group,omitempty"`

	// Kind is `Service`, `ServiceImport` or `XBackend`. Default: `Service`.
	//
	// +optional
	Kind *gatewayv1.Kind `json:"kind,omitempty"`

	// Name is its name.
	//
	// +required
	Name ObjectName `json:"name"`

	// Namespace defaults to the HTTPFilter's namespace. Any other namespace needs a ReferenceGrant there.
	//
	// +optional
	Namespace *gatewayv1.Namespace `json:"namespace,omitempty"`

	// Port is its port.
	//
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port"`
}

// HeaderTemplate is a header of a request that a filter sends.
type HeaderTemplate struct {
	// Name is its name.
	//
	// +required
	Name HeaderName `json:"name"`

	// Value is its value. It may use the variables `{method}`, `{scheme}`, `{host}`, `{path}` and `{url}`.
	//
	// +required
	// +kubebuilder:validation:MaxLength=4096
	// +kubebuilder:validation:Pattern=`^[ -~]*$`
	Value string `json:"value"`
}
