// The example module as a guard: it answers 401 to requests with the header that its configuration names, as in {"refuses":"x-bad"}.
// A value of three digits is another status. The macro DETAILS sets the response's details.
#define envoy_dynamic_module_on_http_filter_request_headers example_request_headers
#include "../../docs/modules/hello.c"
#undef envoy_dynamic_module_on_http_filter_request_headers

#ifndef DETAILS
#define DETAILS ""
#endif

enum { REQUEST_HEADERS = 0 };
extern bool envoy_dynamic_module_callback_http_get_header(void *filter, int where, text name, text *value, size_t index, size_t *count);
extern void envoy_dynamic_module_callback_http_send_response(void *filter, unsigned status, void *headers, size_t count, text body, text details);

int ON(http_filter_request_headers)(void *envoy, const char *config, bool is_end) {
  const char *of_route = envoy_dynamic_module_callback_get_most_specific_route_config(envoy);
  const char *name = strstr(of_route ? of_route : config, "x-");
  text value, none = {"", 0};
  if (!name || !envoy_dynamic_module_callback_http_get_header(envoy, REQUEST_HEADERS, (text){name, strcspn(name, "\"")}, &value, 0, nullptr)) return 0;
  unsigned status = value.length == 3 ? (unsigned)atoi((char[]){value.data[0], value.data[1], value.data[2], 0}) : 0;
  envoy_dynamic_module_callback_http_send_response(envoy, status ? status : 401, nullptr, 0, none, (text){DETAILS, strlen(DETAILS)});
  return 1;
}
