// A web application firewall: Coraza with the OWASP Core Rule Set. It replaces filter.go of `gatewright module init --language go`.
package main

import (
	"encoding/json"
	"errors"
	"net/netip"
	"strings"

	coreruleset "github.com/corazawaf/coraza-coreruleset/v4"
	"github.com/corazawaf/coraza/v3"
	"github.com/corazawaf/coraza/v3/types"
)

type config struct {
	*override
	refusals Counter
}

func newConfig(text []byte, metrics Metrics) (*config, error) {
	rules, err := newOverride(text)
	return &config{rules, metrics.Counter("waf_refusals")}, err
}

// A moduleOverride gives a route other directives.
type override struct{ waf coraza.WAF }

func newOverride(text []byte) (*override, error) {
	var settings struct{ Directives string }
	if err := json.Unmarshal(text, &settings); err != nil || settings.Directives == "" {
		return nil, errors.New("filterConfig.directives must be a string")
	}
	waf, err := coraza.NewWAF(coraza.NewWAFConfig().
		WithRootFS(coreruleset.FS).
		WithDirectives(settings.Directives).
		WithErrorCallback(func(rule types.MatchedRule) { Warn(rule.ErrorLog()) }))
	return &override{waf}, err
}

type filter struct {
	config    *config
	tx        types.Transaction
	hasPassed bool
}

func (c *config) newFilter() *filter { return &filter{config: c} }

func (f *filter) onRequestHeaders(stream Stream, isEnd bool) Status {
	rules := stream.Override()
	if rules == nil {
		rules = f.config.override
	}
	f.tx = rules.waf.NewTransaction()
	client, _ := netip.ParseAddrPort(stream.Attribute(SourceAddress))
	path, _ := stream.Header(Request, ":path")
	method, _ := stream.Header(Request, ":method")
	host, _ := stream.Header(Request, ":authority")
	f.tx.ProcessConnection(client.Addr().String(), int(client.Port()), "", 0)
	f.tx.ProcessURI(path, method, stream.Attribute(Protocol))
	f.tx.SetServerName(host)
	f.tx.AddRequestHeader("host", host)
	for _, header := range stream.Headers(Request) {
		if !strings.HasPrefix(header[0], ":") {
			f.tx.AddRequestHeader(header[0], header[1])
		}
	}
	f.tx.ProcessRequestHeaders()
	return f.decide(stream, isEnd || method == "GET" && isWebSocket(stream))
}

// A handshake ends with its headers. One that announces a body is none, since a backend might read that body.
func isWebSocket(stream Stream) bool {
	upgrade, _ := stream.Header(Request, "upgrade")
	length, _ := stream.Header(Request, "content-length")
	_, isChunked := stream.Header(Request, "transfer-encoding")
	return strings.EqualFold(upgrade, "websocket") && (length == "" || length == "0") && !isChunked
}

func (f *filter) onRequestBody(stream Stream, isEnd bool) Status {
	if f.hasPassed {
		return Continue
	}
	if _, _, err := f.tx.WriteRequestBody(stream.Body()); err != nil {
		return fail(stream, err)
	}
	return f.decide(stream, isEnd)
}

// decide holds the request until the rules have seen all of it.
func (f *filter) decide(stream Stream, isEnd bool) Status {
	if isEnd && !f.tx.IsInterrupted() {
		if _, err := f.tx.ProcessRequestBody(); err != nil {
			return fail(stream, err)
		}
	}
	if refusal := f.tx.Interruption(); refusal != nil {
		stream.Increment(f.config.refusals)
		if refusal.Status < 400 {
			return stream.Respond(403, "")
		}
		return stream.Respond(refusal.Status, "")
	}
	if isEnd {
		f.hasPassed = true
		return Continue
	}
	return Stop
}

func fail(stream Stream, err error) Status {
	Warn(err.Error())
	return stream.Respond(500, "")
}

func (f *filter) onResponseHeaders(stream Stream) Status { return Continue }

func (f *filter) close() {
	if f.tx != nil {
		f.tx.ProcessLogging()
		f.tx.Close()
	}
}
