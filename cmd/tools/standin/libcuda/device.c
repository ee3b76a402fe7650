// Initialisation, the properties of the GPUs, and contexts.
#include "library.h"

#include <stdarg.h>

thread_local long context;
int sticky;
static long cards; // 0 until cuInit has succeeded

long setting(const char *name, long otherwise) {
  const char *value = getenv(name);
  return value && *value ? atol(value) : otherwise;
}

// complain explains an error that a real driver would only report with its code, or not at all.
int complain(int status, const char *format, ...) {
  va_list args;
  va_start(args, format);
  fputs("CUDA stand-in: ", stderr);
  vfprintf(stderr, format, args);
  fputs("\n", stderr);
  va_end(args);
  return status;
}

EXPORT int cuInit(unsigned flags) {
  if (flags) return INVALID_VALUE;
  if (getenv("BROKEN") && !access(getenv("BROKEN"), F_OK)) return setting("INIT_ERROR", UNKNOWN);
  if (!getenv("BROKEN") && setting("INIT_ERROR", 0)) return setting("INIT_ERROR", 0);
  if (cards) return 0;
  if (getenv("TRACE") && standInTrace(getenv("TRACE"))) return UNKNOWN;
  if (getenv("RECORD") && standInTape(getenv("RECORD"), false)) return UNKNOWN;
  if (getenv("REPLAY") && standInTape(getenv("REPLAY"), true)) return UNKNOWN;
  return (cards = setting("CARDS", 1)) ? 0 : NO_DEVICE;
}

EXPORT int cuGetErrorName(int status, const char **name) {
#define NAME(code) case code: *name = "CUDA_ERROR_" #code; return 0
  switch (status) {
    NAME(INVALID_VALUE); NAME(OUT_OF_MEMORY); NAME(NOT_INITIALIZED); NAME(NO_DEVICE); NAME(INVALID_DEVICE);
    NAME(INVALID_CONTEXT); NAME(ECC_UNCORRECTABLE); NAME(INVALID_PTX); NAME(INVALID_HANDLE); NAME(NOT_FOUND);
    NAME(ILLEGAL_ADDRESS); NAME(MISALIGNED_ADDRESS); NAME(UNKNOWN); NAME(JIT_COMPILER_NOT_FOUND); NAME(OPERATING_SYSTEM);
    NAME(NOT_READY); NAME(SYSTEM_NOT_READY); NAME(SYSTEM_DRIVER_MISMATCH); NAME(COMPAT_NOT_SUPPORTED_ON_DEVICE);
  case TRAP: *name = "CUDA_ERROR_LAUNCH_FAILED"; return 0;
  case ALREADY_REGISTERED: *name = "CUDA_ERROR_HOST_MEMORY_ALREADY_REGISTERED"; return 0;
  case NOT_REGISTERED: *name = "CUDA_ERROR_HOST_MEMORY_NOT_REGISTERED"; return 0;
  }
  *name = 0;
  return INVALID_VALUE;
}

// The handle of a GPU differs from its ordinal, so that a caller cannot confuse the two unnoticed.
enum { FIRST_HANDLE = 700 };
#define CARD(d)                       \
  if (!cards) return NOT_INITIALIZED; \
  if ((d -= FIRST_HANDLE) < 0 || d >= cards) return INVALID_DEVICE

EXPORT int cuDriverGetVersion(int *version) { *version = 12000; return 0; }
EXPORT int cuDeviceGetCount(int *n) { *n = cards; return cards ? 0 : NOT_INITIALIZED; }
EXPORT int cuDeviceGet(int *handle, int ordinal) { int d = *handle = FIRST_HANDLE + ordinal; CARD(d); return 0; }
EXPORT int cuDeviceGetName(char *name, int room, int d) { CARD(d); snprintf(name, room, "PTX stand-in%s", setting("MIG", 0) ? " MIG 1g.5gb" : ""); return 0; }
EXPORT int cuDeviceTotalMem_v2(u64 *bytes, int d) { CARD(d); *bytes = (u64)setting("CARD_MIB", CARD_MIB) << 20; return 0; }

EXPORT int cuDeviceGetUuid_v2(u8 uuid[16], int d) {
  CARD(d);
  memcpy(uuid, (const char[16]){"STAND-IN"}, 16);
  uuid[15] = d;
  return 0;
}

EXPORT int cuDeviceGetAttribute(int *value, int attribute, int d) {
  enum { INTEGRATED = 18, COMPUTE_MODE = 20, ECC = 32, PCI_BUS = 33, PCI_DEVICE = 34, PCI_DOMAIN = 50, MAJOR = 75, MINOR = 76, MPS = 133 };
  CARD(d);
  switch (attribute) {
  case INTEGRATED: case PCI_DEVICE: case PCI_DOMAIN: *value = 0; return 0;
  case COMPUTE_MODE: *value = setting("COMPUTE_MODE", 0); return 0;
  case MPS: *value = setting("MPS", 0); return 0;
  case ECC: *value = 1; return 0;
  case PCI_BUS: *value = d + 1; return 0;
  case MAJOR: *value = setting("CAPABILITY", CAPABILITY) / 10; return 0;
  case MINOR: *value = setting("CAPABILITY", CAPABILITY) % 10; return 0;
  }
  return complain(INVALID_VALUE, "the attribute %d is not implemented", attribute);
}

EXPORT int cuDevicePrimaryCtxSetFlags_v2(int d, unsigned flags) {
  CARD(d);
  return flags > 0xff || popc(flags & 7) > 1 ? INVALID_VALUE : 0; // The low bits choose one way to wait.
}

EXPORT int cuDevicePrimaryCtxRetain(long *c, int d) { CARD(d); *c = d + 1; return 0; }
EXPORT int cuDevicePrimaryCtxRelease_v2(int d) { CARD(d); return 0; }

EXPORT int cuCtxSetCurrent(long c) {
  if (c < 0 || c > cards) return INVALID_CONTEXT;
  context = c;
  return 0;
}
