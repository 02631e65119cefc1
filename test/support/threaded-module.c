// The example module with a thread that never ends. The process crashes if it unloads this library.
#include <pthread.h>
#include <unistd.h>

#include "../../docs/modules/hello.c"

static void *tick(void *unused) {
  for (;;) usleep(100);
}

__attribute__((constructor)) static void start() {
  pthread_t thread;
  pthread_create(&thread, nullptr, tick, nullptr);
}
