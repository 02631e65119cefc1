// Connects filter.go to Envoy. Envoy gets handles in place of Go pointers, so the module needs no GODEBUG. The rest of the ABI is in
// https://github.com/envoyproxy/envoy/blob/v1.40.2/source/extensions/dynamic_modules/abi/abi.h
package main

/*
#cgo LDFLAGS: -Wl,--unresolved-symbols=ignore-all
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct { char *data; size_t length; } text;
typedef struct { text name, value; } header;

bool envoy_dynamic_module_callback_http_get_header(uintptr_t, int, text, text *, size_t, size_t *);
size_t envoy_dynamic_module_callback_http_get_headers_size(uintptr_t, int);
bool envoy_dynamic_module_callback_http_get_headers(uintptr_t, int, header *);
bool envoy_dynamic_module_callback_http_set_header(uintptr_t, int, text, text);
size_t envoy_dynamic_module_callback_http_get_body_chunks_size(uintptr_t, int);
bool envoy_dynamic_module_callback_http_get_body_chunks(uintptr_t, int, text *);
bool envoy_dynamic_module_callback_http_filter_get_attribute_string(uintptr_t, int, text *);
void envoy_dynamic_module_callback_http_send_response(uintptr_t, uint32_t, header *, size_t, text, text);
uintptr_t envoy_dynamic_module_callback_get_most_specific_route_config(uintptr_t);
int envoy_dynamic_module_callback_http_filter_config_define_counter(uintptr_t, text, text *, size_t, size_t *);
int envoy_dynamic_module_callback_http_filter_increment_counter(uintptr_t, size_t, text *, size_t, uint64_t);
void envoy_dynamic_module_callback_log(int, text);
*/
import "C"

import (
	"log"
	"runtime/cgo"
	"runtime/debug"
	"unsafe"
)

// Status is the result of a hook.
type Status = C.int

const (
	Continue Status = 0
	// Stop holds the request until a later hook continues it. Envoy buffers the body meanwhile.
	Stop Status = 1
)

// Side selects headers.
type Side = C.int

const (
	Request  Side = 0
	Response Side = 2
)

// Attribute is something that Envoy knows of a request.
type Attribute = C.int

const (
	Protocol      Attribute = 10
	SourceAddress Attribute = 24
)

// A Stream is a request with its response. Use it only in the hook that gets it, and not from other goroutines.
type Stream struct{ envoy C.uintptr_t }

func (s Stream) Header(side Side, name string) (string, bool) {
	var value C.text
	ok := C.envoy_dynamic_module_callback_http_get_header(s.envoy, side, lend(name), &value, 0, nil)
	return read(value), bool(ok)
}

// Headers returns all names and values, including those of pseudo-headers such as ":path".
func (s Stream) Headers(side Side) (all [][2]string) {
	headers := make([]C.header, C.envoy_dynamic_module_callback_http_get_headers_size(s.envoy, side))
	C.envoy_dynamic_module_callback_http_get_headers(s.envoy, side, unsafe.SliceData(headers))
	for _, header := range headers {
		all = append(all, [2]string{read(header.name), read(header.value)})
	}
	return all
}

func (s Stream) SetHeader(side Side, name, value string) {
	C.envoy_dynamic_module_callback_http_set_header(s.envoy, side, lend(name), lend(value))
}

// Body returns the part of the request's body that has just arrived.
func (s Stream) Body() (body []byte) {
	const received = 0
	chunks := make([]C.text, C.envoy_dynamic_module_callback_http_get_body_chunks_size(s.envoy, received))
	C.envoy_dynamic_module_callback_http_get_body_chunks(s.envoy, received, unsafe.SliceData(chunks))
	for _, chunk := range chunks {
		body = append(body, read(chunk)...)
	}
	return body
}

func (s Stream) Attribute(id Attribute) string {
	var value C.text
	C.envoy_dynamic_module_callback_http_filter_get_attribute_string(s.envoy, id, &value)
	return read(value)
}

// Respond answers the request in place of the backend.
func (s Stream) Respond(status int, body string) Status {
	C.envoy_dynamic_module_callback_http_send_response(s.envoy, C.uint32_t(status), nil, 0, lend(body), lend("my-module"))
	return Stop
}

// Override returns the moduleOverride of the request's route, or nil.
func (s Stream) Override() *override {
	if handle := C.envoy_dynamic_module_callback_get_most_specific_route_config(s.envoy); handle != 0 {
		return cgo.Handle(handle).Value().(*override)
	}
	return nil
}

// Metrics defines statistics of Envoy. Use it only in newConfig.
type Metrics struct{ envoy C.uintptr_t }

type Counter C.size_t

func (m Metrics) Counter(name string) Counter {
	var id C.size_t
	C.envoy_dynamic_module_callback_http_filter_config_define_counter(m.envoy, lend(name), nil, 0, &id)
	return Counter(id)
}

func (s Stream) Increment(counter Counter) {
	C.envoy_dynamic_module_callback_http_filter_increment_counter(s.envoy, C.size_t(counter), nil, 0, 1)
}

// Warn writes a line to Envoy's log.
func Warn(message string) {
	const warning = 3
	C.envoy_dynamic_module_callback_log(warning, lend("my-module: "+message))
}

func lend(s string) C.text {
	return C.text{data: (*C.char)(unsafe.Pointer(unsafe.StringData(s))), length: C.size_t(len(s))}
}

func read(t C.text) string { return C.GoStringN(t.data, C.int(t.length)) }

func filterOf(handle C.uintptr_t) *filter { return cgo.Handle(handle).Value().(*filter) }

// answerPanic turns a panic into a 500 response. It would otherwise end Envoy.
func answerPanic(envoy C.uintptr_t, status *Status) {
	if cause := recover(); cause != nil {
		log.Printf("my-module: %v\n%s", cause, debug.Stack())
		*status = Stream{envoy}.Respond(500, "")
	}
}

func main() {}

var abiVersion = C.CString("v0.2.0")

//export envoy_dynamic_module_on_program_init
func envoy_dynamic_module_on_program_init() *C.char { return abiVersion }

//export envoy_dynamic_module_on_http_filter_config_new
func envoy_dynamic_module_on_http_filter_config_new(envoy C.uintptr_t, filterName, json C.text) C.uintptr_t {
	return handleOf(newConfig([]byte(read(json)), Metrics{envoy}))
}

//export envoy_dynamic_module_on_http_filter_per_route_config_new
func envoy_dynamic_module_on_http_filter_per_route_config_new(filterName, json C.text) C.uintptr_t {
	return handleOf(newOverride([]byte(read(json))))
}

//export envoy_dynamic_module_on_http_filter_per_route_config_destroy
func envoy_dynamic_module_on_http_filter_per_route_config_destroy(handle C.uintptr_t) {
	cgo.Handle(handle).Delete()
}

// handleOf returns 0 for an error, which makes Envoy reject the configuration.
func handleOf(config any, err error) C.uintptr_t {
	if err != nil {
		log.Printf("my-module: %v", err)
		return 0
	}
	return C.uintptr_t(cgo.NewHandle(config))
}

//export envoy_dynamic_module_on_http_filter_config_destroy
func envoy_dynamic_module_on_http_filter_config_destroy(handle C.uintptr_t) {
	cgo.Handle(handle).Delete()
}

//export envoy_dynamic_module_on_http_filter_new
func envoy_dynamic_module_on_http_filter_new(handle, envoy C.uintptr_t) C.uintptr_t {
	return C.uintptr_t(cgo.NewHandle(cgo.Handle(handle).Value().(*config).newFilter()))
}

//export envoy_dynamic_module_on_http_filter_destroy
func envoy_dynamic_module_on_http_filter_destroy(handle C.uintptr_t) {
	filterOf(handle).close()
	cgo.Handle(handle).Delete()
}

//export envoy_dynamic_module_on_http_filter_request_headers
func envoy_dynamic_module_on_http_filter_request_headers(envoy, handle C.uintptr_t, isEnd C.bool) (status C.int) {
	defer answerPanic(envoy, &status)
	return filterOf(handle).onRequestHeaders(Stream{envoy}, bool(isEnd))
}

//export envoy_dynamic_module_on_http_filter_request_body
func envoy_dynamic_module_on_http_filter_request_body(envoy, handle C.uintptr_t, isEnd C.bool) (status C.int) {
	defer answerPanic(envoy, &status)
	return filterOf(handle).onRequestBody(Stream{envoy}, bool(isEnd))
}

// Trailers end the body too. A filter that missed them would let the request pass unchecked.
//
//export envoy_dynamic_module_on_http_filter_request_trailers
func envoy_dynamic_module_on_http_filter_request_trailers(envoy, handle C.uintptr_t) C.int {
	return envoy_dynamic_module_on_http_filter_request_body(envoy, handle, true)
}

//export envoy_dynamic_module_on_http_filter_response_headers
func envoy_dynamic_module_on_http_filter_response_headers(envoy, handle C.uintptr_t, isEnd C.bool) (status C.int) {
	defer answerPanic(envoy, &status)
	return filterOf(handle).onResponseHeaders(Stream{envoy})
}

// Envoy requires all hooks.

//export envoy_dynamic_module_on_http_filter_response_body
func envoy_dynamic_module_on_http_filter_response_body() C.int { return Continue }

//export envoy_dynamic_module_on_http_filter_response_trailers
func envoy_dynamic_module_on_http_filter_response_trailers() C.int { return Continue }

//export envoy_dynamic_module_on_http_filter_stream_complete
func envoy_dynamic_module_on_http_filter_stream_complete() {}

//export envoy_dynamic_module_on_http_filter_scheduled
func envoy_dynamic_module_on_http_filter_scheduled() {}

//export envoy_dynamic_module_on_http_filter_http_callout_done
func envoy_dynamic_module_on_http_filter_http_callout_done() {}

//export envoy_dynamic_module_on_http_filter_http_stream_headers
func envoy_dynamic_module_on_http_filter_http_stream_headers() {}

//export envoy_dynamic_module_on_http_filter_http_stream_data
func envoy_dynamic_module_on_http_filter_http_stream_data() {}

//export envoy_dynamic_module_on_http_filter_http_stream_trailers
func envoy_dynamic_module_on_http_filter_http_stream_trailers() {}

//export envoy_dynamic_module_on_http_filter_http_stream_complete
func envoy_dynamic_module_on_http_filter_http_stream_complete() {}

//export envoy_dynamic_module_on_http_filter_http_stream_reset
func envoy_dynamic_module_on_http_filter_http_stream_reset() {}

//export envoy_dynamic_module_on_http_filter_downstream_above_write_buffer_high_watermark
func envoy_dynamic_module_on_http_filter_downstream_above_write_buffer_high_watermark() {}

//export envoy_dynamic_module_on_http_filter_downstream_below_write_buffer_low_watermark
func envoy_dynamic_module_on_http_filter_downstream_below_write_buffer_low_watermark() {}
