// Modules and launches. The program in the library's folder compiles a module for the CPU.
#include "library.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

enum { ERROR_LOG = 5, ERROR_LOG_BYTES = 6 };

// compile returns true and the path of the compiled module, or false and a message.
static bool compile(const char *ptx, char answer[PATH_MAX]) {
  Dl_info self;
  char program[PATH_MAX];
  dladdr(compile, &self);
  snprintf(program, sizeof program, "%.*sstandin", (int)(strlen(self.dli_fname) - strlen("libcuda.so.1")), self.dli_fname);
  int in = memfd_create("ptx", MFD_CLOEXEC), out = memfd_create("answer", MFD_CLOEXEC), status = -1;
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, in, 0);
  posix_spawn_file_actions_adddup2(&files, out, 1);
  posix_spawn_file_actions_adddup2(&files, out, 2);
  pid_t child;
  if (pwrite(in, ptx, strlen(ptx), 0) < 0 || posix_spawn(&child, program, &files, 0, (char *[]){program, "-compile", nullptr}, environ))
    dprintf(out, "cannot start %s", program);
  else
    TEMP_FAILURE_RETRY(waitpid(child, &status, 0));
  long length = pread(out, answer, PATH_MAX - 1, 0);
  answer[length > 0 ? length : 0] = 0;
  posix_spawn_file_actions_destroy(&files);
  close(in), close(out);
  return status == 0;
}

// load returns the kernels of a module, or nullptr and a message. Compiled code stays loaded, so that a process
// that opens a GPU again does not translate its modules again.
static const struct kernel *load(const char *ptx, char message[PATH_MAX]) {
  static struct loaded {
    struct loaded *next;
    char *ptx;
    const struct kernel *kernels;
  } *all;
  const char *target = strstr(ptx, ".target sm_");
  if (!target || atoi(target + strlen(".target sm_")) > setting("CAPABILITY", CAPABILITY))
    return strcpy(message, "the target of the module is newer than the card"), nullptr;
  for (struct loaded *m = all; m; m = m->next)
    if (!strcmp(m->ptx, ptx)) return m->kernels;
  if (!compile(ptx, message)) return nullptr;
  void *library = dlopen(message, RTLD_NOW);
  if (!library) return snprintf(message, PATH_MAX, "%s", dlerror()), nullptr;
  struct loaded *m = malloc(sizeof *m);
  *m = (struct loaded){all, strdup(ptx), dlsym(library, "kernels")};
  return (all = m)->kernels;
}

EXPORT int cuModuleLoadDataEx(const struct kernel **module, const char *ptx, unsigned count, const int *options, void **values) {
  CALL;
  if (setting("LOAD_ERROR", 0)) return setting("LOAD_ERROR", 0);
  char message[PATH_MAX], *log = 0;
  u64 *logBytes = 0;
  for (unsigned i = 0; i < count; i++) {
    if (options[i] == ERROR_LOG) log = values[i];
    else if (options[i] == ERROR_LOG_BYTES) logBytes = (u64 *)&values[i];
    else return complain(INVALID_VALUE, "the option %d is not implemented", options[i]);
  }
  if ((*module = load(ptx, message))) return trace("module %zu", strlen(ptx)), 0;
  if (!log || !logBytes || !*logBytes) return complain(INVALID_PTX, "%s", message);
  snprintf(log, (u32)*logBytes, "%s", message);
  *logBytes = strlen(log);
  return INVALID_PTX;
}

EXPORT int cuModuleLoadData(const struct kernel **module, const char *ptx) { return cuModuleLoadDataEx(module, ptx, 0, 0, 0); }
EXPORT int cuModuleUnload(const struct kernel *module) { CALL; trace("sync"); return module ? finishAll() : INVALID_HANDLE; }

EXPORT int cuModuleGetFunction(const struct kernel **k, const struct kernel *module, const char *name) {
  CALL;
  if (!module) return INVALID_HANDLE;
  for (; module->name; module++)
    if (!strcmp(module->name, name)) return *k = module, 0;
  return NOT_FOUND;
}

struct launch {
  struct operation operation;
  const struct kernel *kernel;
  struct thread shape;
  bool hangs;
  void *args[]; // followed by their values
};

static int runLaunch(struct operation *op) {
  struct launch *l = (struct launch *)op;
  struct counts n = {0};
  while (l->hangs) pause();
  l->shape.counts = &n;
  int fault = replaying ? 0 : execute(l->kernel, l->shape);
  if (fault) return complain(fault, "the kernel %s has failed with the error %d", l->kernel->name, fault);
  int status = tapeTransfer(op->tapeAt, &n, sizeof n);
  trace("ran %ld %u %lu %lu %lu %lu %lu", op->id, l->shape.nctaid[1] * l->shape.nctaid[2], n.instructions, n.longest, n.loaded, n.common, n.stored);
  return status;
}

EXPORT int cuLaunchKernel(const struct kernel *k, u32 x, u32 y, u32 z, u32 blockX, u32 blockY, u32 blockZ, u32 sharedBytes,
                          struct stream *s, void **args, void **extra) {
  static long launches;
  CALL;
  if (++launches == setting("FAIL_AT", 0)) return sticky = ECC_UNCORRECTABLE;
  if (!k) return INVALID_HANDLE;
  u64 threads = (u64)blockX * blockY * blockZ, dynamic = (k->sharedBytes + 15) / 16 * 16, bytes = sizeof(struct launch);
  if (!x || x >> 31 || !y || y > 65535 || !z || z > 65535 || !threads || threads > k->maxThreads ||
      (k->exactThreads && threads != k->maxThreads) || dynamic + sharedBytes > MAX_SHARED_BYTES || extra)
    return INVALID_VALUE;
  for (int i = 0; i < k->parameterCount; i++) bytes += 2 * sizeof(void *) + k->parameterBytes[i];
  struct launch *l = malloc(bytes);
  *l = (struct launch){
    {.run = runLaunch, .tapeAt = tapeReserve(sizeof(struct counts))}, k,
    {.ntid = {blockX, blockY, blockZ}, .nctaid = {x, y, z}, .args = l->args, .dynamic = dynamic,
     .sharedBytes = sharedBytes ? dynamic + sharedBytes : k->sharedBytes},
    launches == setting("HANG_AT", 0),
  };
  void **value = l->args + k->parameterCount;
  for (int i = 0; i < k->parameterCount; i++) {
    l->args[i] = memcpy(value, args[i], k->parameterBytes[i]);
    value += (k->parameterBytes[i] + 7) / 8;
  }
  return enqueue(s, &l->operation, "launch", k->name);
}
