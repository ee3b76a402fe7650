package pipe

import (
	"cmp"
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"rpp-node/cluster/process/ballast"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit/custom"
)

// tick is the pause after which the ledger decides again without an event.
const tick = 500 * time.Millisecond

// userHeapLimit is the limit that GOMEMLIMIT has set.
var userHeapLimit = sync.OnceValue(func() int64 { return debug.SetMemoryLimit(-1) })

// budget connects the ledger to the calls, the clock and the memory of the process. It is safe for concurrent use.
type budget struct {
	available func() int64

	mu             sync.Mutex // guards the following, and every claim
	ledger         ledger
	waiting        map[*claim]chan<- grant
	availableBytes int64
	measured       time.Time // when availableBytes was measured
	heapLimit      int64
	timer          *time.Timer
}

// newBudget returns a budget without a limit.
func newBudget(available func() int64) *budget {
	return &budget{
		available: available, ledger: ledger{limit: math.MaxInt64, expired: map[keyID]time.Time{}},
		waiting: map[*claim]chan<- grant{}, heapLimit: math.MaxInt64,
	}
}

// setLimit sets the limit before the first claim. A limit of 0 means none.
func (b *budget) setLimit(limit int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.ledger.limit = cmp.Or(limit, math.MaxInt64)
}

// join begins a claim. The channel receives a grant when the call can prepare, and one more after each call of queue.
func (b *budget) join(c *claim) <-chan grant {
	grants := make(chan grant, 1)
	b.update(func() {
		b.ledger.join(c, time.Now())
		b.waiting[c] = grants
	})
	return grants
}

// queue asks for admission. While it waits, the call holds heldBytes more than before.
func (b *budget) queue(c *claim, d demand, heldBytes int64) {
	b.update(func() {
		c.bytes += heldBytes
		b.ledger.queue(c, d)
	})
}

// built hands a new key to the cache.
func (b *budget) built(c *claim, key cachedKey) { b.update(func() { b.ledger.built(c, key) }) }

// rename is ledger.rename.
func (b *budget) rename(c *claim, id keyID) (renamed bool) {
	b.update(func() { renamed = b.ledger.rename(c, id) })
	return renamed
}

// holdEarly is ledger.holdEarly. If it reports true, endEarly must follow.
func (b *budget) holdEarly(bytes int64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ledger.holdEarly(bytes, b.read().availableBytes)
}

func (b *budget) endEarly() {
	b.update(func() {
		b.ledger.early = 0
		b.ledger.leaveGarbage(time.Now())
	})
}

// capacity is ledger.capacity for the latest measurement of the available memory.
func (b *budget) capacity(traces int64) int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ledger.capacity(b.availableBytes, traces)
}

// spareBytes measures the memory that the engine neither holds nor has promised to a call. It is 0 if that is not known.
func (b *budget) spareBytes() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.measured = time.Time{} // The client may have allocated much since the last measurement.
	r := b.read()
	return max(0, min(r.availableBytes, b.ledger.limit)-max(r.held, b.ledger.used()))
}

// willMap announces how much memory a running call needs outside the Go heap from now on.
func (b *budget) willMap(c *claim, bytes int64) {
	b.update(func() { c.mapped = bytes })
}

// keep lets so many bytes stay mapped if memory is plentiful, and reports whether it is. The next admitted call decides again.
func (b *budget) keep(bytes int64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.ledger.mayKeep(b.availableBytes) {
		return false
	}
	memory.Keep(bytes)
	return true
}

// plentiful reports whether a call that ends may leave its garbage to the next call.
func (b *budget) plentiful() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.ledger.mayKeep(b.availableBytes)
}

func (b *budget) leave(c *claim) {
	b.update(func() {
		b.ledger.leave(c, time.Now())
		delete(b.waiting, c)
	})
}

// leaveGarbage ends work that had no claim.
func (b *budget) leaveGarbage() { b.update(func() { b.ledger.leaveGarbage(time.Now()) }) }

// update applies an event to the ledger and carries out the decisions that follow.
func (b *budget) update(event func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	event()
	d := b.ledger.decide(b.read())
	for _, key := range d.evicted {
		if key, ok := key.(custom.Key); ok {
			key.Release()
		}
	}
	clear(d.evicted) // so that the collector can free the keys
	if d.reclaim {
		ntt.ReleaseConstants()
		runtime.GC() // Pooled buffers survive one collection.
		returnMemory()
		memory.ReleaseProgram()
	}
	b.limitHeap()
	for c, g := range d.grants {
		b.waiting[c] <- g
	}
	if b.timer == nil && !b.ledger.empty() {
		b.timer = time.AfterFunc(tick, func() { b.update(func() { b.timer = nil }) })
	}
}

// read measures the memory. Measuring the available memory reads several files, which would slow a series of small
// proofs down, so these use a recent value.
func (b *budget) read() reading {
	r := reading{now: time.Now(), held: heapBytes()}
	if r.now.Sub(b.measured) >= tick || b.ledger.wanted() > largeBytes {
		b.availableBytes, b.measured = b.available(), r.now
	}
	mapped, _ := memory.Mapped()
	r.availableBytes, r.held = b.availableBytes, r.held+mapped
	return r
}

// limitHeap makes the collector keep the garbage of running calls within the budget.
func (b *budget) limitHeap() {
	limit := b.ledger.heapLimit(b.availableBytes)
	if limit == b.heapLimit {
		return
	}
	debug.SetMemoryLimit(min(limit, userHeapLimit()-ballast.Bytes) + ballast.Bytes)
	if limit < b.heapLimit && heapBytes() > limit { // the runtime would return the excess only gradually
		debug.FreeOSMemory()
	}
	b.heapLimit = limit
}

// heapBytes is the memory that the Go runtime has not returned to the system.
func heapBytes() int64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64()-samples[1].Value.Uint64()) - ballast.Bytes
}

// returnMemory returns free buffers and garbage to the system.
func returnMemory() {
	memory.Trim()
	debug.FreeOSMemory()
}
