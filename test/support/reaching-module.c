// An HTTP filter that tries to reach what the request names, and answers 202 with the result: the file x-file, or
// x-path at the Unix socket x-socket or the cluster x-call. x-body is a gRPC request in hex.
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define ON(event) envoy_dynamic_module_on_http_filter_##event
#define ENVOY(name) envoy_dynamic_module_callback_http_##name
#define TEXT(string) ((text){string, strlen(string)})

typedef struct {
  const char *data;
  size_t length;
} text;
extern bool ENVOY(get_header)(void *envoy, int where, text name, text *value, size_t index, size_t *count);
extern void ENVOY(send_response)(void *envoy, uint32_t status, text *headers, size_t count, text body, text details);
extern int ENVOY(filter_http_callout)(void *envoy, uint64_t *id, text cluster, text *headers, size_t count, text body, uint64_t timeout_ms);

static bool header(void *envoy, const char *name, char *to, size_t size) {
  text value;
  return ENVOY(get_header)(envoy, 0, TEXT(name), &value, 0, nullptr) && snprintf(to, size, "%.*s", (int)value.length, value.data);
}

static void respond(void *envoy, const char *body) { ENVOY(send_response)(envoy, 202, nullptr, 0, TEXT(body), TEXT("")); }

static void ask_socket(void *envoy, struct sockaddr_un *address, const char *path) {
  char line[13] = "";
  int peer = socket(AF_UNIX, SOCK_STREAM, 0);
  if (connect(peer, (struct sockaddr *)address, sizeof *address) == 0) {
    dprintf(peer, "POST %s HTTP/1.1\r\nhost: x\r\ncontent-length: 0\r\n\r\n", path);
    recv(peer, line, sizeof line - 1, MSG_WAITALL);
  }
  close(peer);
  respond(envoy, line);
}

static void call(void *envoy, const char *cluster, const char *path) {
  char hex[1024] = "", body[512];
  size_t length = 0;
  uint64_t id;
  header(envoy, "x-body", hex, sizeof hex);
  while (sscanf(hex + 2 * length, "%2hhx", body + length) == 1) length++;
  text headers[] = {TEXT(":method"), TEXT(length ? "POST" : "GET"), TEXT(":path"), TEXT(path),
                    TEXT(":authority"), TEXT("x"), TEXT("content-type"), TEXT("application/grpc")};
  if (ENVOY(filter_http_callout)(envoy, &id, TEXT(cluster), headers, length ? 4 : 3, (text){body, length}, 5000)) respond(envoy, "no call");
}

int ON(request_headers)(void *envoy) {
  char name[256], path[256] = "/";
  struct sockaddr_un address = {AF_UNIX};
  header(envoy, "x-path", path, sizeof path);
  if (header(envoy, "x-file", name, sizeof name)) respond(envoy, access(name, R_OK) == 0 ? "readable" : "unreadable");
  else if (header(envoy, "x-socket", address.sun_path, sizeof address.sun_path)) ask_socket(envoy, &address, path);
  else if (header(envoy, "x-call", name, sizeof name)) call(envoy, name, path);
  else return 0;
  return 1;
}

void ON(http_callout_done)(void *envoy, void *filter, uint64_t id, int result, text *headers, size_t count, text *body, size_t chunks) {
  char all[2048];
  strcpy(all, chunks ? "body " : "no body ");
  for (size_t at = 0; at < 2 * count; at++)
    snprintf(all + strlen(all), sizeof all - strlen(all), "%.*s ", (int)headers[at].length, headers[at].data);
  respond(envoy, all);
}

const char *envoy_dynamic_module_on_program_init() { return "v0.2.0"; }
void *ON(config_new)(void *envoy) { return envoy; }
void *ON(new)(void *config) { return config; }

#define IGNORE(event) int ON(event)() { return 0; }
IGNORE(config_destroy) IGNORE(destroy) IGNORE(scheduled) IGNORE(stream_complete)
IGNORE(request_body) IGNORE(request_trailers) IGNORE(response_headers) IGNORE(response_body) IGNORE(response_trailers)
IGNORE(http_stream_headers) IGNORE(http_stream_data) IGNORE(http_stream_trailers) IGNORE(http_stream_complete) IGNORE(http_stream_reset)
IGNORE(downstream_above_write_buffer_high_watermark) IGNORE(downstream_below_write_buffer_low_watermark)
