// A filter for Envoy 1.40 that adds the header x-greeting to each response. Compile it with -DGREETING='"hello"'.
#include <stddef.h>

typedef struct { const char *data; size_t length; } text;
#define TEXT(literal) (text){literal, sizeof literal - 1}
#define ON(event) envoy_dynamic_module_on_##event
enum { CONTINUE = 0, RESPONSE_HEADERS = 2 };
bool envoy_dynamic_module_callback_http_set_header(void *envoy, int where, text name, text value);

int ON(http_filter_response_headers)(void *envoy) {
  envoy_dynamic_module_callback_http_set_header(envoy, RESPONSE_HEADERS, TEXT("x-greeting"), TEXT(GREETING));
  return CONTINUE;
}

// The version of Envoy's ABI.
const char *ON(program_init)() { return "v0.2.0"; }

// The filter has no configuration and no state, but nullptr would mean a failure.
const void *ON(http_filter_config_new)() { return ""; }
const void *ON(http_filter_new)() { return ""; }

// Envoy requires the other hooks too.
#define PASS(event) int ON(http_filter_##event)() { return CONTINUE; }
PASS(request_headers) PASS(request_body) PASS(request_trailers) PASS(response_body) PASS(response_trailers)
PASS(config_destroy) PASS(destroy) PASS(stream_complete) PASS(scheduled) PASS(http_callout_done)
PASS(http_stream_headers) PASS(http_stream_data) PASS(http_stream_trailers) PASS(http_stream_complete) PASS(http_stream_reset)
PASS(downstream_above_write_buffer_high_watermark) PASS(downstream_below_write_buffer_low_watermark)
