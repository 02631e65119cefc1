// What this module uses of Envoy's ABI. The rest is in
// https://github.com/envoyproxy/envoy/blob/v1.40.2/source/extensions/dynamic_modules/abi/abi.h
#include <stddef.h>
#include <stdint.h>

#define ABI_VERSION "v0.2.0"
#define ON(event) envoy_dynamic_module_on_##event

// Not terminated by a null byte. Envoy's texts are valid until the hook returns or sets a header.
typedef struct {
  const char *data;
  size_t length;
} text;

enum { REQUEST_HEADERS = 0, RESPONSE_HEADERS = 2 };
enum { CONTINUE, STOP };
enum { RECEIVED_REQUEST_BODY = 0 };
enum { WARNING = 3 };

bool envoy_dynamic_module_callback_http_get_header(void *envoy, int where, text name, text *value, size_t index, size_t *count);
bool envoy_dynamic_module_callback_http_set_header(void *envoy, int where, text name, text value);
void envoy_dynamic_module_callback_http_send_response(void *envoy, uint32_t status, void *headers, size_t count, text body, text details);
size_t envoy_dynamic_module_callback_http_get_body_chunks_size(void *envoy, int which);
bool envoy_dynamic_module_callback_http_get_body_chunks(void *envoy, int which, text *chunks);
const void *envoy_dynamic_module_callback_get_most_specific_route_config(void *envoy);
int envoy_dynamic_module_callback_http_filter_config_define_counter(void *envoy, text name, text *labels, size_t count, size_t *id);
int envoy_dynamic_module_callback_http_filter_increment_counter(void *envoy, size_t id, text *labels, size_t count, uint64_t by);
void envoy_dynamic_module_callback_log(int level, text message);
