// An HTTP filter that greets the caller in a response header, counts the bytes of the body, and refuses the name "nobody".
package main

import "strconv"

// All of Envoy's threads share the config.
type config struct {
	json     string
	refusals Counter
}

// newConfig gets filterConfig as JSON. An error rejects the configuration.
func newConfig(json []byte, metrics Metrics) (*config, error) {
	return &config{string(json), metrics.Counter("refusals")}, nil
}

// An override is the configuration of some routes.
type override struct{ json string }

// newOverride gets the filterConfig of a moduleOverride.
func newOverride(json []byte) (*override, error) { return &override{string(json)}, nil }

// A filter is the state of one request.
type filter struct {
	config    *config
	name      string
	bodyBytes int
}

func (c *config) newFilter() *filter { return &filter{config: c, name: "world"} }

func (f *filter) onRequestHeaders(stream Stream, isEnd bool) Status {
	if name, ok := stream.Header(Request, "x-name"); ok {
		f.name = name
	}
	if f.name == "nobody" {
		Warn("refused nobody")
		stream.Increment(f.config.refusals)
		return stream.Respond(403, "who are you?\n")
	}
	return Continue
}

// onRequestBody runs for each part of the body.
func (f *filter) onRequestBody(stream Stream, isEnd bool) Status {
	f.bodyBytes += len(stream.Body())
	return Continue
}

// onResponseHeaders also runs for responses that Envoy makes itself, even before the request has reached this filter.
func (f *filter) onResponseHeaders(stream Stream) Status {
	json := f.config.json
	if override := stream.Override(); override != nil {
		json = override.json
	}
	stream.SetHeader(Response, "x-body-bytes", strconv.Itoa(f.bodyBytes))
	stream.SetHeader(Response, "x-greeting", "hello "+f.name)
	stream.SetHeader(Response, "x-greeting-config", json)
	return Continue
}

func (f *filter) close() {}
