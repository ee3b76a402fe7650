// Runs the threads of a launch, one at a time.
//
// Blocks run from the last to the first, and the order of the threads changes from block to block, so that a
// result that depends on either order is wrong. A kernel with barriers runs each thread on a stack of its own.
#undef _FORTIFY_SOURCE // Its longjmp refuses to switch stacks.
#include "library.h"

#include <setjmp.h>
#include <ucontext.h>

enum { MAX_THREADS = 1024, STACK_BYTES = 128 << 10, ENDED = 0 };

static struct fiber {
  jmp_buf place;
  struct thread *thread;
  bool started;
  int site; // the barrier at which the thread waits, or ENDED
} fibers[MAX_THREADS], *current;

static const struct kernel *kernel;
static jmp_buf scheduler;
static int fault;

static void yield(int site) {
  current->site = site;
  if (!_setjmp(current->place)) _longjmp(scheduler, 1);
}

// A fiber never returns. After one thread has ended, it runs a thread of the next block.
static void fiberMain(void) {
  for (;;) {
    int status = kernel->run(current->thread);
    if (status) fault = status;
    yield(ENDED);
  }
}

static __attribute__((noinline)) void start(void) {
  ucontext_t c;
  getcontext(&c);
  // The extra bytes put the tops of the stacks into different sets of the CPU's cache.
  u64 bytes = STACK_BYTES + (current - fibers) % 16 * 256;
  c.uc_stack = (stack_t){.ss_sp = malloc(bytes), .ss_size = bytes};
  c.uc_link = 0;
  makecontext(&c, fiberMain, 0);
  current->started = true;
  setcontext(&c);
}

// resume runs a thread until it reaches a barrier or ends.
static void resume(struct fiber *f) {
  current = f;
  if (_setjmp(scheduler)) return;
  if (current->started) _longjmp(current->place, 1);
  start();
}

// runTogether runs a block. As in OpenCL, either all threads reach a barrier or none does.
static void runTogether(u32 threads, bool backwards) {
  do {
    for (u32 i = 0; i < threads && !fault; i++) resume(&fibers[backwards ? threads - 1 - i : i]);
    for (u32 i = 1; i < threads && !fault; i++)
      if (fibers[i].site != fibers[0].site) fault = complain(TRAP, "the threads 0 and %u of a block do not reach the same barrier", i);
  } while (!fault && fibers[0].site != ENDED);
}

static void place(u32 index[3], const u32 size[3], u64 n) {
  index[0] = n % size[0], index[1] = n / size[0] % size[1], index[2] = n / size[0] / size[1];
}

// execute returns 0 or a fault. A fault is sticky, so the fibers that it leaves waiting never run again.
int execute(const struct kernel *k, struct thread launch) {
  alignas(256) static u8 shared[MAX_SHARED_BYTES];
  static struct thread threads[MAX_THREADS];
  const u32 count = launch.ntid[0] * launch.ntid[1] * launch.ntid[2];
  const u64 blocks = (u64)launch.nctaid[0] * launch.nctaid[1] * launch.nctaid[2];
  kernel = k, launch.shared = shared, launch.barrier = yield;
  for (u32 i = 0; i < count; i++) {
    place(launch.tid, launch.ntid, i);
    threads[i] = launch;
    fibers[i].thread = &threads[i];
  }
  for (u64 b = 0; b < blocks && !fault; b++) {
    // A search ends early once an atomic operation has published a result, so it runs in the order of a real GPU.
    place(launch.ctaid, launch.nctaid, k->atomics ? b : blocks - 1 - b);
    for (u32 i = 0; i < count; i++) memcpy(threads[i].ctaid, launch.ctaid, sizeof launch.ctaid);
    memset(shared, POISON_BYTE, launch.sharedBytes);
    const bool backwards = !(popc(b) & 1);
    if (k->barriers) runTogether(count, backwards);
    else for (u32 i = 0; i < count && !fault; i++) fault = k->run(&threads[backwards ? count - 1 - i : i]);
  }
  return fault;
}
