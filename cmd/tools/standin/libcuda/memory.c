// The GPU's memory, pinned host memory, and copies between the two.
#include "library.h"

#include <sys/mman.h>

enum { ALIGNMENT = 256 }; // of an allocation

struct region {
  struct region *next;
  u8 *start;
  u64 bytes;
  u8 *mapping; // 0 for registered memory
  u64 mappingBytes;
};

static struct region *allocated, *pinned;
static u64 usedBytes;

// overlapping returns the link to the first region that overlaps a range, or the link that ends the list.
static struct region **overlapping(struct region **link, const u8 *start, u64 bytes) {
  while (*link && (start >= (*link)->start + (*link)->bytes || start + bytes <= (*link)->start)) link = &(*link)->next;
  return link;
}

static bool contains(const struct region *r, const u8 *start, u64 bytes) {
  return r && start >= r->start && start + bytes <= r->start + r->bytes;
}

static void add(struct region **list, struct region r) {
  r.next = *list;
  *(*list = malloc(sizeof r)) = r;
}

// map makes a poisoned region that lies between two pages that must not be accessed.
static int map(struct region **list, u8 **start, u64 bytes) {
  u64 page = getpagesize(), inner = (bytes + page - 1) / page * page;
  if (!bytes) return INVALID_VALUE;
  u8 *mapping = mmap(0, inner + 2 * page, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (mapping == MAP_FAILED || mprotect(mapping + page, inner, PROT_READ | PROT_WRITE)) return OUT_OF_MEMORY;
  *start = mapping + page + (inner - bytes) / ALIGNMENT * ALIGNMENT;
  if (!replaying) memset(*start, POISON_BYTE, bytes);
  add(list, (struct region){0, *start, bytes, mapping, inner + 2 * page});
  return 0;
}

// release waits for all work, as the driver does, and removes the region that starts at an address.
static int release(struct region **list, u8 *start, bool mapped) {
  struct region **link = overlapping(list, start, 1), *r = *link;
  if (!r || r->start != start || !r->mapping == mapped) return mapped ? INVALID_VALUE : NOT_REGISTERED;
  trace("%s %lu", list == &pinned ? "unpin" : "free", r->bytes);
  if (finishAll()) return sticky;
  if (mapped && !replaying && setting("WIPED", 0))
    for (u64 i = 0; i < r->bytes; i++)
      if (start[i] && start[i] != POISON_BYTE) return complain(INVALID_VALUE, "a buffer of %lu bytes is freed but not wiped", r->bytes);
  if (list == &allocated) usedBytes -= r->bytes;
  if (mapped) munmap(r->mapping, r->mappingBytes);
  *link = r->next;
  free(r);
  return 0;
}

static u64 freeBytes(void) {
  u64 limit = setting("FREE_MIB", setting("CARD_MIB", CARD_MIB)) << 20;
  return limit > usedBytes ? limit - usedBytes : 0;
}

EXPORT int cuMemGetInfo_v2(u64 *available, u64 *total) {
  CALL;
  *available = freeBytes(), *total = (u64)setting("CARD_MIB", CARD_MIB) << 20;
  return 0;
}

EXPORT int cuMemAlloc_v2(u8 **start, u64 bytes) {
  CALL;
  int status = bytes > freeBytes() ? OUT_OF_MEMORY : map(&allocated, start, bytes);
  if (!status) usedBytes += bytes, trace("alloc %lu", bytes);
  return status;
}

EXPORT int cuMemHostAlloc(u8 **start, u64 bytes, unsigned flags) {
  CALL;
  trace("pin %lu", bytes);
  return flags > 7 ? INVALID_VALUE : map(&pinned, start, bytes);
}

EXPORT int cuMemHostRegister_v2(u8 *start, u64 bytes, unsigned flags) {
  CALL;
  if (!start || !bytes || flags > 15) return INVALID_VALUE;
  if (*overlapping(&pinned, start, bytes)) return ALREADY_REGISTERED;
  trace("pin %lu", bytes);
  add(&pinned, (struct region){.start = start, .bytes = bytes});
  return 0;
}

EXPORT int cuMemFree_v2(u8 *start) { CALL; return release(&allocated, start, true); }
EXPORT int cuMemFreeHost(u8 *start) { CALL; return release(&pinned, start, true); }
EXPORT int cuMemHostUnregister(u8 *start) { CALL; return release(&pinned, start, false); }

struct copy {
  struct operation operation;
  u8 *card, *host;
  u64 bytes;       // of a row
  u64 rows, pitch; // The rows begin pitch bytes apart on the host, and follow each other on the GPU.
};

static int upload(struct operation *op) {
  struct copy *c = (struct copy *)op;
  for (u64 i = 0; i < c->rows && !replaying; i++) memcpy(c->card + i * c->bytes, c->host + i * c->pitch, c->bytes);
  return 0;
}

static int download(struct operation *op) {
  struct copy *c = (struct copy *)op;
  if (!replaying) memcpy(c->host, c->card, c->bytes);
  return tapeTransfer(op->tapeAt, c->host, c->bytes);
}

// copyRows queues a copy. The host waits for it if the call is synchronous, or if the host's memory is pageable.
static int copyRows(struct stream *s, bool up, struct copy rows, bool synchronous) {
  const u64 bytes = rows.rows * rows.bytes, hostBytes = (rows.rows - 1) * rows.pitch + rows.bytes;
  if (!bytes) return 0;
  struct region *locked = *overlapping(&pinned, rows.host, hostBytes);
  if (!contains(*overlapping(&allocated, rows.card, bytes), rows.card, bytes) || (locked && !contains(locked, rows.host, hostBytes)))
    return complain(INVALID_VALUE, "a copy of %lu bytes crosses the end of a buffer", bytes);
  struct copy *c = malloc(sizeof *c);
  *c = rows;
  c->operation = (struct operation){.run = up ? upload : download, .tapeAt = up ? 0 : tapeReserve(bytes)};
  char detail[24];
  sprintf(detail, "%lu", bytes);
  return enqueue(s, &c->operation, up ? "up" : "down", detail) ?: synchronous || !locked ? finishStream(s) : 0;
}

static int copy(struct stream *s, bool up, u8 *card, u8 *host, u64 bytes, bool synchronous) {
  return copyRows(s, up, (struct copy){.card = card, .host = host, .bytes = bytes, .rows = 1}, synchronous);
}

// These are CUDA_MEMCPY2D, and the fields that describe one side of its copy.
struct place {
  u64 x, y;
  enum : u32 { HOST = 1, DEVICE = 2 } memory;
  u8 *host, *card;
  void *array;
  u64 pitch;
};
struct copy2D {
  struct place from, to;
  u64 bytes, rows;
};

EXPORT int cuMemcpy2DAsync_v2(const struct copy2D *c, struct stream *s) {
  CALL;
  if (c->from.memory != HOST || c->to.memory != DEVICE || c->from.x || c->from.y || c->to.x || c->to.y || c->to.pitch != c->bytes)
    return complain(INVALID_VALUE, "only uploads of whole rows to consecutive rows are implemented");
  if (c->from.pitch < c->bytes || c->from.pitch >= 1u << 31) return INVALID_VALUE;
  return copyRows(s, true, (struct copy){.card = c->to.card, .host = c->from.host, .bytes = c->bytes, .rows = c->rows, .pitch = c->from.pitch}, false);
}

EXPORT int cuMemcpyHtoD_v2(u8 *to, u8 *from, u64 bytes) { CALL; return copy(0, true, to, from, bytes, true); }
EXPORT int cuMemcpyDtoH_v2(u8 *to, u8 *from, u64 bytes) { CALL; return copy(0, false, from, to, bytes, true); }
EXPORT int cuMemcpyHtoDAsync_v2(u8 *to, u8 *from, u64 bytes, struct stream *s) { CALL; return copy(s, true, to, from, bytes, false); }
EXPORT int cuMemcpyDtoHAsync_v2(u8 *to, u8 *from, u64 bytes, struct stream *s) { CALL; return copy(s, false, from, to, bytes, false); }
