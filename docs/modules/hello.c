// An HTTP filter for Envoy 1.40 as a dynamic module: it adds a header with its configuration to each response.
// Build: cc -std=c23 -O2 -shared -fPIC -o libhello.so hello.c
#include <stdlib.h>
#include <string.h>

// What is used here of Envoy's source/extensions/dynamic_modules/abi/abi.h.
typedef struct {
  const char *data;
  size_t length;
} text;
enum { RESPONSE_HEADERS = 2 };
extern bool envoy_dynamic_module_callback_http_set_header(void *filter, int where, text name, text value);
extern const void *envoy_dynamic_module_callback_get_most_specific_route_config(void *filter);

#ifndef HEADER
#define HEADER "x-greeting"
#endif
#ifndef GREETING
#define GREETING "hello"
#endif
#ifndef ABI
#define ABI "v0.2.0"
#endif

#define ON(event) envoy_dynamic_module_on_##event

// Called once when the file is loaded. nullptr refuses.
const char *ON(program_init)() { return ABI; }

// The configuration lives as long as the filter is configured; Envoy's copy of the text does not.
static const void *copy(text from) {
  char *to = malloc(from.length + 1);
  memcpy(to, from.data, from.length);
  to[from.length] = 0;
  return to;
}
const void *ON(http_filter_config_new)(void *envoy, text filter_name, text config) {
  bool unknown = filter_name.length == 6 && memcmp(filter_name.data, "reject", 6) == 0;
  return unknown ? nullptr : copy(config);
}
void ON(http_filter_config_destroy)(const void *config) { free((void *)config); }

// The same for single routes. Leave both out if the filter has no such configuration.
#ifndef NO_ROUTE_CONFIG
const void *ON(http_filter_per_route_config_new)(text filter_name, text config) { return copy(config); }
void ON(http_filter_per_route_config_destroy)(const void *config) { free((void *)config); }
#endif

// One filter for each request. This one has no state but its configuration.
const void *ON(http_filter_new)(const char *config, void *envoy) { return config; }
void ON(http_filter_destroy)(const void *filter) {}

static void set(void *envoy, const char *name, const char *value) {
  text name_text = {name, strlen(name)}, value_text = {value, strlen(value)};
  envoy_dynamic_module_callback_http_set_header(envoy, RESPONSE_HEADERS, name_text, value_text);
}
int ON(http_filter_response_headers)(void *envoy, const char *config, bool is_end) {
  const char *of_route = envoy_dynamic_module_callback_get_most_specific_route_config(envoy);
  set(envoy, HEADER, GREETING);
  set(envoy, "x-greeting-config", of_route ? of_route : config);
  return 0;  // Continue
}

// Envoy asks for all of these. Zero means that the request or response goes on.
int ON(http_filter_request_headers)(void *envoy, const void *filter, bool is_end) { return 0; }
int ON(http_filter_request_body)(void *envoy, const void *filter, bool is_end) { return 0; }
int ON(http_filter_request_trailers)(void *envoy, const void *filter) { return 0; }
int ON(http_filter_response_body)(void *envoy, const void *filter, bool is_end) { return 0; }
int ON(http_filter_response_trailers)(void *envoy, const void *filter) { return 0; }
void ON(http_filter_stream_complete)(void *envoy, const void *filter) {}
void ON(http_filter_http_callout_done)() {}
void ON(http_filter_http_stream_headers)() {}
void ON(http_filter_http_stream_data)() {}
void ON(http_filter_http_stream_trailers)() {}
void ON(http_filter_http_stream_complete)() {}
void ON(http_filter_http_stream_reset)() {}
void ON(http_filter_scheduled)() {}
void ON(http_filter_downstream_above_write_buffer_high_watermark)() {}
void ON(http_filter_downstream_below_write_buffer_low_watermark)() {}
