// An HTTP filter that greets the caller in a response header, counts the bytes of the body, and refuses the name "nobody".
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "envoy.h"

// All of Envoy's threads share it.
typedef struct {
  char *json;
  size_t refusals;
} config;

// The state of one request.
typedef struct {
  const config *config;
  char greeting[80];
  size_t body_bytes;
} filter;

static text text_of(const char *string) { return (text){string, strlen(string)}; }

const char *ON(program_init)() { return ABI_VERSION; }

void ON(http_filter_config_destroy)(config *self) {
  if (self) free(self->json);
  free(self);
}

// Gets filterConfig as JSON. nullptr rejects the configuration.
config *ON(http_filter_config_new)(void *envoy, text filter_name, text json) {
  config *self = calloc(1, sizeof *self);
  if (self && (self->json = strndup(json.data, json.length))) {
    envoy_dynamic_module_callback_http_filter_config_define_counter(envoy, text_of("refusals"), nullptr, 0, &self->refusals);
    return self;
  }
  ON(http_filter_config_destroy)(self);
  return nullptr;
}

// Gets the filterConfig of a moduleOverride, which applies to some routes.
void *ON(http_filter_per_route_config_new)(text filter_name, text json) { return strndup(json.data, json.length); }
void ON(http_filter_per_route_config_destroy)(void *override) { free(override); }

filter *ON(http_filter_new)(const config *config, void *envoy) {
  filter *self = malloc(sizeof *self);
  if (self) *self = (filter){config, "hello world"};
  return self;
}
void ON(http_filter_destroy)(filter *self) { free(self); }

int ON(http_filter_request_headers)(void *envoy, filter *self, bool is_end) {
  text name;
  if (!envoy_dynamic_module_callback_http_get_header(envoy, REQUEST_HEADERS, text_of("x-name"), &name, 0, nullptr)) return CONTINUE;
  if (name.length == 6 && memcmp(name.data, "nobody", 6) == 0) {
    envoy_dynamic_module_callback_log(WARNING, text_of("my-module: refused nobody"));
    envoy_dynamic_module_callback_http_filter_increment_counter(envoy, self->config->refusals, nullptr, 0, 1);
    envoy_dynamic_module_callback_http_send_response(envoy, 403, nullptr, 0, text_of("who are you?\n"), text_of("my-module"));
    return STOP;
  }
  snprintf(self->greeting, sizeof self->greeting, "hello %.*s", (int)name.length, name.data);
  return CONTINUE;
}

// Runs for each part of the body, which comes in chunks.
int ON(http_filter_request_body)(void *envoy, filter *self, bool is_end) {
  size_t count = envoy_dynamic_module_callback_http_get_body_chunks_size(envoy, RECEIVED_REQUEST_BODY);
  text *chunks = calloc(count, sizeof *chunks);
  if (chunks && envoy_dynamic_module_callback_http_get_body_chunks(envoy, RECEIVED_REQUEST_BODY, chunks))
    for (size_t at = 0; at < count; at++) self->body_bytes += chunks[at].length;
  free(chunks);
  return CONTINUE;
}

// Also runs for responses that Envoy makes itself, even before the request has reached this filter.
int ON(http_filter_response_headers)(void *envoy, filter *self, bool is_end) {
  const char *override = envoy_dynamic_module_callback_get_most_specific_route_config(envoy);
  char bytes[24];
  snprintf(bytes, sizeof bytes, "%zu", self->body_bytes);
  envoy_dynamic_module_callback_http_set_header(envoy, RESPONSE_HEADERS, text_of("x-body-bytes"), text_of(bytes));
  envoy_dynamic_module_callback_http_set_header(envoy, RESPONSE_HEADERS, text_of("x-greeting"), text_of(self->greeting));
  envoy_dynamic_module_callback_http_set_header(envoy, RESPONSE_HEADERS, text_of("x-greeting-config"), text_of(override ? override : self->config->json));
  return CONTINUE;
}

// Envoy requires all hooks.
#define UNUSED(event) int ON(http_filter_##event)() { return CONTINUE; }
UNUSED(request_trailers) UNUSED(response_body) UNUSED(response_trailers)
UNUSED(stream_complete) UNUSED(scheduled) UNUSED(http_callout_done)
UNUSED(http_stream_headers) UNUSED(http_stream_data) UNUSED(http_stream_trailers) UNUSED(http_stream_complete) UNUSED(http_stream_reset)
UNUSED(downstream_above_write_buffer_high_watermark) UNUSED(downstream_below_write_buffer_low_watermark)
