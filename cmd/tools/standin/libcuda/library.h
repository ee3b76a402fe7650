// What the files of the library share. One lock, which enter takes, guards all of its state.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "kernel.h"

// The error codes of CUDA's driver API. kernel.h has those that a kernel causes.
enum {
  INVALID_VALUE = 1, OUT_OF_MEMORY = 2, NOT_INITIALIZED = 3, NO_DEVICE = 100, INVALID_DEVICE = 101, INVALID_CONTEXT = 201,
  ECC_UNCORRECTABLE = 214, INVALID_PTX = 218, INVALID_HANDLE = 400, NOT_FOUND = 500, ALREADY_REGISTERED = 712,
  NOT_REGISTERED = 713, UNKNOWN = 999, JIT_COMPILER_NOT_FOUND = 221, OPERATING_SYSTEM = 304, NOT_READY = 600,
  SYSTEM_NOT_READY = 802, SYSTEM_DRIVER_MISMATCH = 803, COMPAT_NOT_SUPPORTED_ON_DEVICE = 804,
};

// The default memory of a GPU, the shared memory of a block, and the default compute capability.
enum { CARD_MIB = 24 << 10, MAX_SHARED_BYTES = 48 << 10, CAPABILITY = 89 };

#define EXPORT __attribute__((visibility("default")))

// CALL begins a function that needs a context. The lock is released when the function returns.
#define CALL                                                  \
  __attribute__((cleanup(leave))) const u64 began = enter(); \
  if (!context) return INVALID_CONTEXT;                       \
  if (sticky) return sticky

// device.c
extern thread_local long context; // the number of the GPU, plus 1
extern int sticky;                // the error with which every further call fails
long setting(const char *name, long otherwise);
int complain(int status, const char *format, ...) __attribute__((format(printf, 2, 3)));

// trace.c
extern bool replaying;
u64 nanoseconds(clockid_t clock);
u64 enter(void);
void leave(const u64 *began);
void trace(const char *format, ...) __attribute__((format(printf, 1, 2)));
long tapeReserve(u64 bytes);
int tapeTransfer(long at, void *data, u64 bytes);
EXPORT int standInTrace(const char *path);
EXPORT int standInTape(const char *path, int replay);

// stream.c
struct stream;
struct operation {
  struct operation *next;
  long id;                        // counts the operations of all streams
  int (*run)(struct operation *); // may be 0
  struct stream *after;           // the stream on which the operation afterID must be complete first
  long afterID;
  long tapeAt;
};
int enqueue(struct stream *s, struct operation *op, const char *kind, const char *detail);
int finishStream(struct stream *s);
int finishAll(void);

// execute.c
int execute(const struct kernel *k, struct thread launch);
