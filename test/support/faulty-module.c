// The example module with a fault: UNKNOWN_IMPORT and NO_INIT keep Envoy from loading it, and with NO_OVERRIDES it rejects them all.
#define envoy_dynamic_module_on_program_init example_program_init
#define envoy_dynamic_module_on_http_filter_per_route_config_new example_per_route_config_new
#include "../../docs/modules/hello.c"
#undef envoy_dynamic_module_on_program_init
#undef envoy_dynamic_module_on_http_filter_per_route_config_new

#ifdef UNKNOWN_IMPORT
extern void envoy_dynamic_module_callback_of_a_later_envoy(void);
void (*later)(void) = envoy_dynamic_module_callback_of_a_later_envoy;
#endif

const char *ON(program_init)(void) {
#ifdef NO_INIT
  return NULL;
#endif
  return ABI;
}

const void *ON(http_filter_per_route_config_new)(text filter_name, text config) {
#ifdef NO_OVERRIDES
  return NULL;
#endif
  return copy(config);
}
