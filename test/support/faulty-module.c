// The example module with the fault that a macro names. It also crashes for a configuration with the text "crash" and under
// the variable CRASH_MODULE, and answers 500 for a configuration with the text "500".
#define envoy_dynamic_module_on_program_init example_program_init
#define envoy_dynamic_module_on_http_filter_config_new example_config_new
#define envoy_dynamic_module_on_http_filter_per_route_config_new example_per_route_config_new
#define envoy_dynamic_module_on_http_filter_request_headers example_request_headers
#include "../../docs/modules/hello.c"
#undef envoy_dynamic_module_on_program_init
#undef envoy_dynamic_module_on_http_filter_config_new
#undef envoy_dynamic_module_on_http_filter_per_route_config_new
#undef envoy_dynamic_module_on_http_filter_request_headers
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

enum { REQUEST_HEADERS = 0 };
extern bool envoy_dynamic_module_callback_http_get_header(void *filter, int where, text name, text *value, size_t index, size_t *count);

extern void envoy_dynamic_module_callback_http_send_response(void *filter, unsigned status, void *headers, size_t count, text body, text details);

#ifdef UNKNOWN_IMPORT
extern void envoy_dynamic_module_callback_of_a_later_envoy();
void (*later)() = envoy_dynamic_module_callback_of_a_later_envoy;
#endif

static volatile int *volatile nowhere;

const char *ON(program_init)() {
#ifdef NO_INIT
  return nullptr;
#endif
#ifdef CRASH_IN_INIT
  *nowhere = 1;
#endif
  if (getenv("CRASH_MODULE")) *nowhere = 1;
#ifdef HANG_IN_INIT
  for (;;) pause();
#endif
  return ABI;
}

const void *ON(http_filter_config_new)(void *envoy, text filter_name, text config) {
#ifdef NO_CONFIG
  return nullptr;
#endif
#ifdef CRASH_IN_CONFIG
  *nowhere = 1;
#endif
  const char *own = example_config_new(envoy, filter_name, config);
  if (own && strstr(own, "crash")) *nowhere = 1;
  return own;
}

const void *ON(http_filter_per_route_config_new)(text filter_name, text config) {
#ifdef NO_OVERRIDES
  return nullptr;
#endif
  const char *own = copy(config);
  if (strstr(own, "crash")) *nowhere = 1;
  return own;
}

int ON(http_filter_request_headers)(void *envoy, const void *filter, bool is_end) {
#ifdef CRASH_ALWAYS
  *nowhere = 1;
#endif
#ifdef HANG_ALWAYS
  for (;;) pause();
#endif
#ifndef ANSWER_500
  if (filter && strstr(filter, "\"500\""))
#endif
  {
    envoy_dynamic_module_callback_http_send_response(envoy, 500, nullptr, 0, (text){"", 0}, (text){"", 0});
    return 1;
  }
#ifdef CRASH_ON_PATH
  text path;
  bool has_path = envoy_dynamic_module_callback_http_get_header(envoy, REQUEST_HEADERS, (text){":path", 5}, &path, 0, nullptr);
  if (has_path && path.length == 5 && memcmp(path.data, "/boom", 5) == 0) *nowhere = 1;
#endif
#ifdef FAULT_BY_PATH
  text asked = {"", 0};
  envoy_dynamic_module_callback_http_get_header(envoy, REQUEST_HEADERS, (text){":path", 5}, &asked, 0, nullptr);
#define IS(path) (asked.length == strlen(path) && memcmp(asked.data, path, asked.length) == 0)
  if (IS("/abort")) abort();
  while (IS("/hang")) pause();
  while (IS("/allocate")) mmap(nullptr, 1 << 24, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
#endif
  return 0;
}
