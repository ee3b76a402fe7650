// Stands in for NVIDIA's library where there is no card, to try the calls that are made of it. A module is
// the same source, compiled for the processor and named by the digest in its PTX; the parameters of a
// kernel are read as the PTX declares them. Each buffer ends at a page that nobody may touch.
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

typedef unsigned long word;
typedef struct { void *library; char *ptx; } module;
typedef struct { void (*run)(); unsigned *place; int count, bytes[32]; } kernel;

enum { PAGE = 4096, INVALID = 1, NO_CONTEXT = 201 };
static __thread void *current;
#define IN_CONTEXT if (!current) return NO_CONTEXT

int cuInit(unsigned flags) { return flags; }
int cuGetErrorName(int status, const char **name) { *name = "STAND_IN"; return 0; }
int cuDeviceGetCount(int *n) { *n = 1; return 0; }
int cuDeviceGet(int *d, int ordinal) { *d = 7; return ordinal; }
int cuDeviceGetName(char *name, int room, int d) { snprintf(name, room, "stand-in"); return d - 7; }
int cuDeviceTotalMem_v2(size_t *bytes, int d) { *bytes = 5ul << 30; return d - 7; }
int cuDeviceGetAttribute(int *value, int what, int d) { *value = what == 32; return d - 7; }
int cuDevicePrimaryCtxRetain(void **context, int d) { *context = ""; return d - 7; }
int cuDevicePrimaryCtxRelease_v2(int d) { return d - 7; }
int cuCtxSetCurrent(void *context) { current = context; return 0; }
int cuCtxSynchronize(void) { IN_CONTEXT; return 0; }
int cuMemcpyHtoD_v2(void *dst, void *src, size_t n) { IN_CONTEXT; memcpy(dst, src, n); return 0; }
int cuMemcpyDtoH_v2(void *dst, void *src, size_t n) { IN_CONTEXT; memcpy(dst, src, n); return 0; }

int cuMemAlloc_v2(char **b, size_t bytes) {
  IN_CONTEXT;
  size_t *head = mmap(0, bytes + 2 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  *head = bytes;
  *b = memset((char *)head + PAGE, 0xff, bytes);
  return mprotect(*b + bytes, PAGE, PROT_NONE);
}

// What is freed must have been wiped.
int cuMemFree_v2(char *b) {
  IN_CONTEXT;
  size_t bytes = *(size_t *)(b - PAGE);
  return *b || memcmp(b, b + 1, bytes - 1) || munmap(b - PAGE, bytes + 2 * PAGE);
}

int cuModuleLoadData(module **m, const char *ptx) {
  IN_CONTEXT;
  char name[80];
  sprintf(name, "%.64s.so", strstr(ptx, "source ") + 7);
  *(*m = malloc(sizeof **m)) = (module){dlopen(name, RTLD_NOW), strdup(ptx)};
  return !(*m)->library;
}

int cuModuleGetFunction(kernel **out, module *m, const char *name) {
  IN_CONTEXT;
  char entry[80];
  sprintf(entry, ".entry %s(", name);
  char *at = strstr(m->ptx, entry);
  if (!at) return INVALID;
  kernel *k = *out = malloc(sizeof *k);
  *k = (kernel){dlsym(m->library, name), dlsym(m->library, "place")};
  for (char *end = strchr(at, ')'); (at = strstr(at + 1, ".param .u")) && at < end;) k->bytes[k->count++] = atoi(at + 9) / 8;
  return 0;
}

#define EIGHT(i) a[i], a[i + 1], a[i + 2], a[i + 3], a[i + 4], a[i + 5], a[i + 6], a[i + 7]

// Items run from the last to the first: no result may depend on their order.
int cuLaunchKernel(kernel *k, unsigned x, unsigned y, unsigned z, unsigned bx, unsigned by, unsigned bz, unsigned shared,
                   void *stream, void **args, void **extra) {
  IN_CONTEXT;
  if (!x || !y || y > 65535 || z * by * bz != 1 || shared || stream || extra) return INVALID;
  word a[32] = {0};
  for (int i = 0; i < k->count; i++) memcpy(a + i, args[i], k->bytes[i]);
  for (k->place[1] = y; k->place[1]--;)
    for (k->place[0] = x * bx; k->place[0]--;) k->run(EIGHT(0), EIGHT(8), EIGHT(16), EIGHT(24));
  return 0;
}
