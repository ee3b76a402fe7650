// The trace of calls, the host's clock, and the tape that replaces the execution of kernels.
#include "library.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static u64 spent;   // CPU time within the library, in nanoseconds
static u64 calledAt; // the host's time when the current call began
static int traceFile = -1, tapeFile = -1;
static long tapeEnd, tapeNext;
bool replaying;

u64 nanoseconds(clockid_t clock) {
  struct timespec t;
  clock_gettime(clock, &t);
  return t.tv_sec * 1000000000ul + t.tv_nsec;
}

// standInHostTime returns the CPU time that this process has used outside the library, in nanoseconds.
EXPORT u64 standInHostTime(void) {
  static u64 latest;
  pthread_mutex_lock(&lock);
  u64 now = nanoseconds(CLOCK_PROCESS_CPUTIME_ID) - spent;
  now = latest = now > latest ? now : latest;
  pthread_mutex_unlock(&lock);
  return now;
}

u64 enter(void) {
  u64 now = standInHostTime();
  pthread_mutex_lock(&lock);
  calledAt = now;
  return nanoseconds(CLOCK_THREAD_CPUTIME_ID);
}

void leave(const u64 *began) {
  spent += nanoseconds(CLOCK_THREAD_CPUTIME_ID) - *began;
  pthread_mutex_unlock(&lock);
}

// reopen closes a file, and opens another unless the path is empty.
static int reopen(int *file, const char *path, int flags) {
  if (*file >= 0) close(*file);
  *file = *path ? open(path, flags | O_CLOEXEC, 0644) : -1;
  return *path && *file < 0 ? complain(UNKNOWN, "cannot open %s: %m", path) : 0;
}

// standInTrace appends the following calls to a file. An empty path ends the trace.
EXPORT int standInTrace(const char *path) { return reopen(&traceFile, path, O_WRONLY | O_CREAT | O_APPEND); }

// trace writes a line in one piece, because several processes may share the file.
void trace(const char *format, ...) {
  if (traceFile < 0) return;
  char text[256];
  va_list args;
  va_start(args, format);
  vsnprintf(text, sizeof text, format, args);
  va_end(args);
  dprintf(traceFile, "%lu %s\n", calledAt, text);
}

// standInTape records the results of the following work, or replays them. An empty path ends both.
// No work may be queued.
EXPORT int standInTape(const char *path, int replay) {
  int status = reopen(&tapeFile, path, replay ? O_RDONLY : O_WRONLY | O_CREAT | O_TRUNC);
  replaying = replay && tapeFile >= 0;
  tapeNext = 0, tapeEnd = replaying ? lseek(tapeFile, 0, SEEK_END) : -1;
  return status;
}

// tapeReserve returns the position of the next result on the tape. A replay starts again at the tape's end.
long tapeReserve(u64 bytes) {
  long at = tapeNext == tapeEnd ? 0 : tapeNext;
  tapeNext = at + sizeof bytes + bytes;
  return at;
}

// tapeTransfer writes a result and its size to the tape, or reads the result during a replay.
int tapeTransfer(long at, void *data, u64 bytes) {
  if (tapeFile < 0) return 0;
  u64 size = bytes;
  bool done = replaying ? pread(tapeFile, &size, 8, at) == 8 && size == bytes && pread(tapeFile, data, bytes, at + 8) == (long)bytes
                        : pwrite(tapeFile, &size, 8, at) == 8 && pwrite(tapeFile, data, bytes, at + 8) == (long)bytes;
  return done ? 0 : complain(UNKNOWN, replaying ? "the calls differ from those on the tape" : "cannot write the tape");
}
