// A network filter that lets everything pass or, with the macro REPLY, answers every HTTP request itself.
#include <stddef.h>

#define ON(event) envoy_dynamic_module_on_network_filter_##event

static int nothing;
const char *envoy_dynamic_module_on_program_init() { return "v0.2.0"; }
typedef struct { const char *data; size_t length; } text;
const void *ON(config_new)(void *envoy, text name, text config) { return &nothing; }
void ON(config_destroy)(const void *config) {}
const void *ON(new)(const void *config, void *envoy) { return &nothing; }
int ON(new_connection)(void *envoy, const void *filter) { return 0; }
#ifdef REPLY
extern void envoy_dynamic_module_callback_network_filter_write(void *envoy, text data, bool is_end);
int ON(read)(void *envoy, const void *filter, size_t length, bool is_end) {
  static const char reply[] = "HTTP/1.1 418 \r\ncontent-length: 0\r\nx-network: " REPLY "\r\n\r\n";
  envoy_dynamic_module_callback_network_filter_write(envoy, (text){reply, sizeof reply - 1}, false);
  return 1;  // Stop
}
#else
int ON(read)(void *envoy, const void *filter, size_t length, bool is_end) { return 0; }
#endif
int ON(write)(void *envoy, const void *filter, size_t length, bool is_end) { return 0; }
void ON(event)(void *envoy, const void *filter, int event) {}
void ON(destroy)(const void *filter) {}
