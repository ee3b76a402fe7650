// Streams and events. Queued work runs only when the host waits for it, so a missing wait gives wrong bytes.
#include "library.h"

enum { NON_BLOCKING = 1, DISABLE_TIMING = 2 };

struct stream {
  struct stream *next;
  struct operation *first, *last; // the queue
  long number, latestID;
  bool blocking; // the stream is ordered with the default stream
  bool destroyed;
};

// An event is a position in a stream. Its stream is 0 until it is recorded.
struct event {
  struct stream *stream;
  long id;
  bool timed;
  u64 reachedAt; // in nanoseconds; 0 until the stream has reached a timed event
};

// A stamp is the operation that gives a timed event its time.
struct stamp {
  struct operation operation;
  struct event *event; // 0 if the event has been destroyed or recorded again
};

// The default stream, whose handle is 0, is the head of the list of streams.
static struct stream standard;
static long operationCount, streamCount;

static bool streamExists(struct stream *s) {
  for (struct stream *known = standard.next; known; known = known->next)
    if (known == s) return !s->destroyed;
  return !s;
}

static bool pending(const struct stream *s, long id) { return s && s->first && s->first->id <= id; }

static void append(struct stream *s, struct operation *op, const char *kind, const char *detail) {
  op->next = 0, s->latestID = op->id = ++operationCount;
  *(s->first ? &s->last->next : &s->first) = op;
  s->last = op;
  trace("%s %ld %ld %s", kind, op->id, s->number, detail);
}

// await makes the later work of a stream wait for an event.
static void await(struct stream *s, struct event e) {
  if (!pending(e.stream, e.id)) return;
  struct operation *op = calloc(1, sizeof *op);
  char detail[24];
  op->after = e.stream, op->afterID = e.id;
  sprintf(detail, "%ld", e.id);
  append(s, op, "await", detail);
}

// enqueue queues an operation, and frees it after it has run.
int enqueue(struct stream *s, struct operation *op, const char *kind, const char *detail) {
  if (!streamExists(s)) return free(op), INVALID_HANDLE;
  for (struct stream *other = standard.next; other && !s; other = other->next)
    if (other->blocking) await(&standard, (struct event){.stream = other, .id = other->latestID});
  if (s && s->blocking) await(s, (struct event){.stream = &standard, .id = standard.latestID});
  append(s ?: &standard, op, kind, detail);
  return 0;
}

static void runFirst(struct stream *s) {
  struct operation *op = s->first;
  if (op->run) sticky = op->run(op);
  s->first = op->next;
  free(op);
}

// runOthers runs all work of the other streams that waits for nothing.
static void runOthers(const struct stream *s) {
  for (struct stream *other = &standard; other; other = other->next)
    while (other != s && !sticky && other->first && !pending(other->first->after, other->first->afterID)) runFirst(other);
}

// run runs a stream up to an operation. The other streams run either as early or as late as their events allow.
static void run(struct stream *s, long id, bool early) {
  while (!sticky && pending(s, id)) {
    if (early) runOthers(s);
    run(s->first->after, s->first->afterID, false);
    if (!sticky) runFirst(s);
  }
}

// finish waits for an event. Running other streams late reveals a reader that does not wait for its writer, and
// running them early reveals a writer that does not wait for its reader. So successive waits use both orders, in a
// sequence that has no period. ORDER chooses one.
static int finish(struct event e) {
  static u32 waits;
  trace("wait %ld", e.id);
  run(e.stream, e.id, setting("ORDER", popc(waits++) & 1));
  return sticky;
}

int finishStream(struct stream *s) {
  if (!streamExists(s)) return INVALID_HANDLE;
  s = s ?: &standard;
  return finish((struct event){.stream = s, .id = s->latestID});
}

int finishAll(void) {
  for (struct stream *s = &standard; s; s = s->next) run(s, s->latestID, false);
  return sticky;
}

EXPORT int cuCtxSynchronize(void) { CALL; trace("sync"); return finishAll(); }
EXPORT int cuStreamSynchronize(struct stream *s) { CALL; return finishStream(s); }

EXPORT int cuStreamCreate(struct stream **s, unsigned flags) {
  CALL;
  if (flags > NON_BLOCKING) return INVALID_VALUE;
  *s = malloc(sizeof **s);
  **s = (struct stream){.next = standard.next, .number = ++streamCount, .blocking = flags != NON_BLOCKING};
  standard.next = *s;
  return 0;
}

// A destroyed stream stays in the list, because its work may still be queued and events may refer to it.
EXPORT int cuStreamDestroy_v2(struct stream *s) {
  CALL;
  if (!s || !streamExists(s)) return INVALID_HANDLE;
  s->destroyed = true;
  return 0;
}

EXPORT int cuEventCreate(struct event **e, unsigned flags) {
  CALL;
  if (flags > 7) return INVALID_VALUE;
  *e = calloc(1, sizeof **e);
  (*e)->timed = !(flags & DISABLE_TIMING);
  return 0;
}

static int runStamp(struct operation *op) {
  struct event *e = ((struct stamp *)op)->event;
  if (e) e->reachedAt = nanoseconds(CLOCK_MONOTONIC);
  return 0;
}

// detachStamp keeps a queued stamp from writing to its event.
static void detachStamp(const struct event *e) {
  if (!e->timed || !pending(e->stream, e->id)) return;
  struct operation *op = e->stream->first;
  while (op->id != e->id) op = op->next;
  ((struct stamp *)op)->event = 0;
}

EXPORT int cuEventDestroy_v2(struct event *e) {
  CALL;
  if (!e) return INVALID_HANDLE;
  detachStamp(e);
  free(e);
  return 0;
}

EXPORT int cuEventElapsedTime(float *milliseconds, struct event *start, struct event *end) {
  CALL;
  if (!start || !end || !start->timed || !end->timed || !start->stream || !end->stream) return INVALID_HANDLE;
  if (!start->reachedAt || !end->reachedAt) return NOT_READY;
  *milliseconds = (long)(end->reachedAt - start->reachedAt) / 1e6;
  return 0;
}

EXPORT int cuEventSynchronize(struct event *e) { CALL; return e ? finish(*e) : INVALID_HANDLE; }

EXPORT int cuEventRecord(struct event *e, struct stream *s) {
  CALL;
  if (!e || !streamExists(s)) return INVALID_HANDLE;
  detachStamp(e);
  if (e->timed) {
    struct stamp *stamp = malloc(sizeof *stamp);
    *stamp = (struct stamp){{.run = runStamp}, e};
    enqueue(s, &stamp->operation, "stamp", "");
  }
  s = s ?: &standard;
  *e = (struct event){.stream = s, .id = s->latestID, .timed = e->timed};
  return 0;
}

EXPORT int cuStreamWaitEvent(struct stream *s, struct event *e, unsigned flags) {
  CALL;
  if (!e || !streamExists(s)) return INVALID_HANDLE;
  if (flags) return INVALID_VALUE;
  await(s ?: &standard, *e);
  return 0;
}
