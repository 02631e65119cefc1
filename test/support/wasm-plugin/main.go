//go:build wasip1

// A plugin for tests, written against https://github.com/proxy-wasm/spec. It reports its configuration and environment
// in response headers, calls the cluster in the request header x-call or the service in x-grpc (base64), reads x-file,
// crashes on x-crash, tells on x-seen what it knows of other requests,
// and as a network filter replaces the path /old with /new.
package main

import (
	"encoding/base64"
	"encoding/binary"
	"os"
	"strconv"
	"strings"
	"syscall"
	"unsafe"
)

const (
	requestHeaders, responseHeaders              = 0, 2
	downstreamData, callResponse, pluginSettings = 2, 4, 7
	proceed, pause                               = 0, 1
)

var (
	// received is the memory that Envoy has filled last.
	received []byte
	// configs are by context, callers by the token of their call.
	configs = map[uint32]string{}
	callers = map[uint32]uint32{}
	// logged are the paths of the requests that have ended.
	logged []string
)

func main() {}

//go:wasmimport env proxy_get_buffer_bytes
func getBuffer(kind, start, size uint32, data, length *uint32) uint32

//go:wasmimport env proxy_set_buffer_bytes
func setBuffer(kind, start, size uint32, data string) uint32

//go:wasmimport env proxy_get_header_map_value
func getHeader(kind uint32, name string, data, length *uint32) uint32

//go:wasmimport env proxy_replace_header_map_value
func setHeader(kind uint32, name, value string) uint32

//go:wasmimport env proxy_http_call
func httpCall(cluster, headers, body, trailers string, timeoutMs uint32, token *uint32) uint32

//go:wasmimport env proxy_grpc_stream
func grpcStream(target, service, method, metadata string, token *uint32) uint32

//go:wasmimport env proxy_send_local_response
func respond(status uint32, details, body, headers string, grpcStatus int32) uint32

//go:wasmimport env proxy_set_effective_context
func setContext(context uint32) uint32

// Results are globals, because the stack may move while Envoy calls allocate.
var data, length, token uint32

func buffer(kind, size uint32) string {
	length = 0
	getBuffer(kind, 0, size, &data, &length)
	return string(received[:length])
}

func header(kind uint32, name string) string {
	length = 0
	getHeader(kind, name, &data, &length)
	return string(received[:length])
}

func encodeHeaders(texts ...string) string {
	sizes := binary.LittleEndian.AppendUint32(nil, uint32(len(texts)/2))
	for _, text := range texts {
		sizes = binary.LittleEndian.AppendUint32(sizes, uint32(len(text)))
	}
	return string(sizes) + strings.Join(texts, "\x00") + "\x00"
}

//go:wasmexport proxy_abi_version_0_2_1
func abiVersion() {}

//go:wasmexport proxy_on_memory_allocate
func allocate(size uint32) unsafe.Pointer {
	received = make([]byte, size+1)
	return unsafe.Pointer(&received[0])
}

//go:wasmexport proxy_on_context_create
func onContext(context, parent uint32) { configs[context] = configs[parent] }

//go:wasmexport proxy_on_configure
func onConfigure(context, size uint32) bool {
	configs[context] = buffer(pluginSettings, size)
	return !strings.Contains(configs[context], "reject")
}

//go:wasmexport proxy_on_request_headers
func onRequest(context, _, _ uint32) uint32 {
	if header(requestHeaders, "x-crash") != "" {
		panic("asked to crash")
	}
	if header(requestHeaders, "x-seen") != "" {
		respond(202, "", strconv.Itoa(countContexts(context))+" "+strings.Join(logged, " "), "", -1)
		return pause
	}
	if target, _ := base64.StdEncoding.DecodeString(header(requestHeaders, "x-grpc")); len(target) > 0 {
		return report(grpcStream(string(target), "a", "b", "", &token) == 0)
	}
	if file := header(requestHeaders, "x-file"); file != "" {
		_, err := syscall.Open(file, syscall.O_RDONLY, 0)
		return report(err == nil)
	}
	cluster := header(requestHeaders, "x-call")
	if cluster == "" {
		return proceed
	}
	if httpCall(cluster, encodeHeaders(":method", "GET", ":path", "/", ":authority", "x"), "", "", 5000, &token) != 0 {
		respond(424, "", "", "", -1)
	}
	callers[token] = context
	return pause
}

// countContexts returns to how many contexts the plugin can switch.
func countContexts(own uint32) (count int) {
	for context := uint32(1); context <= own; context++ {
		if setContext(context) == 0 {
			count++
		}
	}
	return count
}

//go:wasmexport proxy_on_log
func onLog(_ uint32) { logged = append(logged, header(requestHeaders, ":path")) }

func report(succeeded bool) uint32 {
	respond(map[bool]uint32{true: 202, false: 424}[succeeded], "", "", "", -1)
	return pause
}

//go:wasmexport proxy_on_http_call_response
func onCallResponse(_, call, _, size, _ uint32) {
	body := buffer(callResponse, size)
	setContext(callers[call])
	respond(202, "", body, "", -1)
}

//go:wasmexport proxy_on_response_headers
func onResponse(context, _, _ uint32) uint32 {
	setHeader(responseHeaders, "x-greeting", os.Getenv("GREETING")+header(responseHeaders, "x-greeting"))
	setHeader(responseHeaders, "x-plugin-config", configs[context])
	return proceed
}

//go:wasmexport proxy_on_downstream_data
func onData(_, size, _ uint32) uint32 {
	setBuffer(downstreamData, 0, size, strings.Replace(buffer(downstreamData, size), "/old", "/new", 1))
	return proceed
}
