// Makes the calls of the driver that its arguments name, and prints their errors and the words that it is asked for.
// There are two streams, one event, a buffer on the card, and pinned and pageable buffers on the host.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef void *handle;
typedef unsigned long size;
int cuInit(unsigned), cuDeviceGet(int *, int), cuDevicePrimaryCtxRetain(handle *, int), cuCtxSetCurrent(handle);
int cuStreamCreate(handle *, unsigned), cuStreamSynchronize(handle), cuStreamWaitEvent(handle, handle, unsigned);
int cuEventCreate(handle *, unsigned), cuEventRecord(handle, handle);
int cuMemAlloc_v2(handle *, size), cuMemFree_v2(handle), cuMemHostAlloc(unsigned **, size, unsigned);
int cuMemHostRegister_v2(void *, size, unsigned);
int cuMemcpyHtoDAsync_v2(handle, void *, size, handle), cuMemcpyDtoHAsync_v2(void *, handle, size, handle);
int cuModuleLoadData(handle *, const char *), cuModuleGetFunction(handle *, handle, const char *);
int cuLaunchKernel(handle, unsigned, unsigned, unsigned, unsigned, unsigned, unsigned, unsigned, handle, void **, void **);

#define CHECK(call) do { int status = call; if (status) return printf("error %d", status), 0; } while (0)
#define IS(word) !strcmp(*argv, word)
#define NUMBER strtoul(*++argv, 0, 0)

int main(int, char **argv) {
  enum { BYTES = 1024 };
  static char ptx[1 << 16];
  static unsigned pageable[BYTES / 4];
  handle context, streams[2], event, card, module, kernel, stream;
  unsigned *host;
  int device;
  CHECK(cuInit(0) ?: cuDeviceGet(&device, 0) ?: cuDevicePrimaryCtxRetain(&context, device) ?: cuCtxSetCurrent(context));
  CHECK(cuStreamCreate(streams, 1) ?: cuStreamCreate(streams + 1, 1) ?: cuEventCreate(&event, 2));
  CHECK(cuMemAlloc_v2(&card, BYTES) ?: cuMemHostAlloc(&host, BYTES, 0));
  for (stream = streams[0]; *++argv;) {
    if (IS("on")) stream = streams[NUMBER];
    else if (IS("pageable")) host = pageable;
    else if (IS("register")) CHECK(cuMemHostRegister_v2(host, BYTES, 0));
    else if (IS("set")) host[0] = NUMBER;
    else if (IS("print")) printf("%x ", host[NUMBER]);
    else if (IS("up")) CHECK(cuMemcpyHtoDAsync_v2(card, host, NUMBER, stream));
    else if (IS("down")) CHECK(cuMemcpyDtoHAsync_v2(host, card, BYTES, stream));
    else if (IS("record")) CHECK(cuEventRecord(event, stream));
    else if (IS("await")) CHECK(cuStreamWaitEvent(stream, event, 0));
    else if (IS("wait")) CHECK(cuStreamSynchronize(stream));
    else if (IS("free")) CHECK(cuMemFree_v2(card));
    else if (IS("load")) CHECK(fread(ptx, 1, sizeof ptx - 1, stdin) ? cuModuleLoadData(&module, ptx) : 1);
    else { // A kernel's name launches two columns of one block of four threads.
      CHECK(cuModuleGetFunction(&kernel, module, *argv));
      CHECK(cuLaunchKernel(kernel, 1, 2, 1, 4, 1, 1, 0, stream, (void *[]){&card}, 0));
    }
  }
}
