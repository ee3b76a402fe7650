package memory

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"

	"rpp-node/prover/platform/misuse"
)

// readyWords is how much Ready brings in at a time: whole huge pages.
const readyWords = 4 << 20

// minWords is where a buffer is worth a mapping; smaller ones come from the Go heap.
const minWords = 1 << 18

// HugePages is the environment variable that says whether large buffers ask for huge pages:
// "on" or "off". Otherwise they do where that is faster (UseClock).
//
// Huge pages save a fifth of a large proof on a machine that owns its memory, and more where
// a hypervisor shadows the page tables. A virtual machine that has tables of its own, but
// whose host takes free memory back, gets huge pages at a price several times that gain
// (docs/reference/environment.md#huge-pages).
const HugePages = "RPP_HUGE_PAGES"

var clock atomic.Pointer[func() time.Time]

// UseClock lets the first large buffer find out whether huge pages pay. A program calls it
// before it proves.
func UseClock(now func() time.Time) { clock.Store(&now) }

// Pages says which pages large buffers ask for: "huge" or "small".
func Pages() string {
	if hugePages() {
		return "huge"
	}
	return "small"
}

// region is one mapping, of at least the words asked for.
type region struct {
	words []uint32
	raw   []byte // what the system gave
	asked int    // words that its user has asked for
	ready int    // words whose pages have been brought in
	// shared words at its start belong to a file (GetShared). Such a region is used again only after Shed, Unshare or Wipe.
	shared int
	// joints are the offsets, in ascending order, at which two of the kernel's mappings meet (Recycle).
	joints []int
}

var pool = regions{used: map[*uint32]region{}}

// regions are all mappings of the process.
type regions struct {
	sync.Mutex
	used     map[*uint32]region // by first word
	free     []region
	mapped   int64
	largest  int64 // of mapped, so far
	kept     int64 // see Keep
	recycles bool  // see Recycle
}

// add counts a new mapping.
func (p *regions) add(r region) {
	p.mapped += r.size()
	p.largest = max(p.largest, p.mapped)
}

// Get returns n words with unspecified contents.
func Get(n int) []uint32 {
	b, _ := get(n)
	return b
}

// GetZero returns n words that are 0.
func GetZero(n int) []uint32 {
	b, used := get(n)
	if used {
		clear(b)
	}
	return b
}

// get returns n words, and whether something was written to them before.
func get(n int) (b []uint32, used bool) {
	if n < minWords {
		return make([]uint32, n), false
	}
	pool.Lock()
	defer pool.Unlock()
	r, used := takeFree(n)
	if !used {
		trim(pool.kept - Size(n))
		if pool.recycles {
			r, used = mapRecycled(n)
		} else {
			r = mapRegion(n)
		}
		pool.add(r)
	}
	r.asked = n
	pool.used[unsafe.SliceData(r.words)] = r
	return r.words[:n:n], used
}

// Ready brings in the pages of b, which begins where a buffer of Get does and is about to be
// written. Others are left to the moment when each is first used. Whoever is going to write
// calls it: they share the work.
func Ready(b []uint32) {
	for len(b) >= minWords {
		from, to := claim(b, readyWords)
		if from == to {
			return
		}
		_ = populate(bytes(b[from:to])) // then its use brings it in
	}
}

// ReadyOn is Ready for one caller who has many workers. each calls body over ranges that cover [0, n),
// perhaps concurrently.
func ReadyOn(each func(n int, body func(from, to int)), b []uint32) {
	const piece = 2 << 20 / 4 // the words of a huge page
	if len(b) < minWords {
		return
	}
	from, to := claim(b, len(b))
	each((to+piece-1)/piece-from/piece, func(first, last int) {
		at := from / piece * piece
		_ = populate(bytes(b[max(from, at+first*piece):min(to, at+last*piece)])) // otherwise their use brings them in
	})
}

// claim takes up to so many of the next words of b whose pages nobody has brought in.
func claim(b []uint32, most int) (from, to int) {
	pool.Lock()
	defer pool.Unlock()
	r, ok := pool.used[unsafe.SliceData(b)]
	if !ok || r.ready >= len(b) {
		return 0, 0
	}
	from, to = r.ready, min(r.ready+most, len(b))
	r.ready = to
	pool.used[unsafe.SliceData(b)] = r
	return from, to
}

func bytes(b []uint32) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(b))), 4*len(b))
}

// Size is the number of bytes that Get(n) takes.
func Size(n int) int64 {
	if n < minWords {
		return int64(4 * n)
	}
	return int64(mapSize(n))
}

// InHeap reports whether Get(n) takes its words from the Go heap, because they are too few for a mapping.
func InHeap(n int) bool { return n < minWords }

// takeFree takes the waiting buffer that wastes least, if one wastes at most a quarter.
func takeFree(n int) (region, bool) {
	best := -1
	for i, r := range pool.free {
		if c := len(r.words); r.shared == 0 && c >= n && c <= n+n/4 && (best < 0 || c < len(pool.free[best].words)) {
			best = i
		}
	}
	if best < 0 {
		return region{}, false
	}
	r := pool.free[best]
	pool.free = slices.Delete(pool.free, best, best+1)
	return r, true
}

// Put gives back a buffer that Get returned, which may have been shortened since but still
// starts where it did. Others are ignored: they are the garbage collector's.
func Put(b []uint32) {
	if cap(b) < minWords {
		return
	}
	pool.Lock()
	defer pool.Unlock()
	first := unsafe.SliceData(b)
	if r, ok := pool.used[first]; ok {
		delete(pool.used, first)
		pool.free = append(pool.free, r)
	} else if slices.ContainsFunc(pool.free, func(r region) bool { return unsafe.SliceData(r.words) == first }) {
		misuse.RepeatedPuts.Add(1)
	}
}

// Trim gives every waiting buffer back to the system.
func Trim() {
	pool.Lock()
	defer pool.Unlock()
	trim(0)
}

// Keep lets buffers wait as long as no more than so many bytes are mapped; 0 at first. A process that
// makes one proof after another then finds all its pages where the last proof left them.
func Keep(bytes int64) {
	pool.Lock()
	defer pool.Unlock()
	pool.kept = bytes
	pool.recycles = false
}

// Shed gives waiting buffers back until Keep allows what is mapped. The remaining buffers give up their files.
func Shed() {
	pool.Lock()
	defer pool.Unlock()
	trim(pool.kept)
	detachFree(freeShared)
}

// Unshare makes the waiting buffers give up their files, whose pages stay allocated. It reports whether no
// buffer maps a file afterwards.
func Unshare() bool {
	pool.Lock()
	defer pool.Unlock()
	detachFree(func(region) {})
	for _, r := range pool.used {
		if r.shared > 0 {
			return false
		}
	}
	return true
}

// detachFree makes ordinary regions of the waiting regions that map a file. It first calls leave for each of them.
func detachFree(leave func(region)) {
	for i, r := range slices.Backward(pool.free) {
		if r.shared == 0 {
			continue
		}
		if leave(r); !detach(&pool.free[i]) {
			unmapFree(i)
		}
	}
}

// trim gives memory back until at most so many bytes are mapped, or all that is left has been asked for.
func trim(bytes int64) {
	if pool.mapped <= bytes {
		return
	}
	for i, r := range slices.Backward(pool.free) {
		if r.shared > 0 {
			unmapFree(i)
		}
	}
	// The smallest buffer that is enough leaves the most pages for the next proof.
	slices.SortFunc(pool.free, func(a, b region) int { return len(a.words) - len(b.words) })
	for pool.mapped > bytes && len(pool.free) > 0 {
		enough := slices.IndexFunc(pool.free, func(r region) bool { return pool.mapped-r.size() <= bytes })
		if enough < 0 {
			enough = len(pool.free) - 1
		}
		unmapFree(enough)
	}
	// A buffer that is used again may be longer than its new user needs.
	for first, r := range pool.used {
		if n := mapSize(r.asked) / 4; pool.mapped > bytes && n < len(r.words) {
			discard(r.words[n:])
			pool.mapped -= r.size() - Size(r.asked)
			r.words, r.ready = r.words[:n], min(r.ready, n)
			pool.used[first] = r
		}
	}
}

func unmapFree(i int) {
	r := pool.free[i]
	pool.free = slices.Delete(pool.free, i, i+1)
	pool.mapped -= r.size()
	freeShared(r)
	unmapRegion(r)
}

// Mapped is the number of bytes mapped now, and the most there were at once.
func Mapped() (now, peak int64) {
	pool.Lock()
	defer pool.Unlock()
	return pool.mapped, pool.largest
}

// InUse is the number of mapped bytes that have not been given back with Put.
func InUse() (bytes int64) {
	pool.Lock()
	defer pool.Unlock()
	for _, r := range pool.used {
		bytes += r.size()
	}
	return bytes
}

func (r region) size() int64 { return int64(len(r.words)) * 4 }
