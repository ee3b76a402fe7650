package pipe

import (
	"maps"
	"math"
	"slices"
	"time"

	"rpp-node/prover/engine"
)

const (
	// baseBytes is the memory of an engine without calls and keys.
	baseBytes = 12 << 20
	// maxCached bounds the number of keys, unless calls need more.
	maxCached = 128
	// An idle engine keeps small keys until maxLifetime, up to smallKeysBytes in all.
	smallKeysBytes = 8 << 20
	// Evicting a key of at most tinyKeyBytes is not worth a collection, and neither are minorGarbageBytes.
	tinyKeyBytes      = 128 << 10
	minorGarbageBytes = 8 << 20

	// buffersLifetime is how long an engine without calls keeps its buffers and its garbage.
	buffersLifetime = 3 * time.Second
	// idleLifetime is how long an engine without calls keeps its keys. A key that was needed again
	// after it expired is kept for twice that pause, so that a program with regular pauses builds it only twice.
	idleLifetime = 15 * time.Second
	// maxLifetime is how long an unused key is kept at most, even by a busy engine.
	maxLifetime = 5 * time.Minute

	// valuesTimeout is how long calls wait for another call's preprocessed values, before one of them asks its own
	// client. It doubles with each client that has been asked. Waiting without a limit could deadlock: while a rayon
	// thread computes the values, it can steal a task that makes another call with the same definition.
	valuesTimeout = 3 * time.Second

	// settleTime is how long after its arrival a call distrusts the machine's available memory. When calls arrive in a burst,
	// the client's other threads are still allocating and copying their traces.
	settleTime = time.Second
)

// ledger decides which calls run, in which mode, and which keys stay in memory. It is a state machine without
// I/O, clock or locks. Its owner reports each event, calls decide, and carries out the decisions.
//
// Calls are admitted in the order of their arrival, so no call starves. A call reserves its key and its working memory
// in one step, and reserves nothing while its client computes values, so calls cannot deadlock.
type ledger struct {
	limit  int64    // the fixed limit, or math.MaxInt64
	claims []*claim // in the order of arrival
	keys   []*entry // the least recently used first
	early  int64    // the memory of the only early commitment whose call is not yet admitted

	expired      map[keyID]time.Time // the last use of the keys that have expired recently
	lastLeave    time.Time
	needsCleanUp bool  // calls may have left garbage and buffers behind
	garbage      int64 // the most memory that was seen to belong to no key or call, since it was last reclaimed
}

// keyID identifies a proving key, or the circuit that is submitted to a cluster.
type keyID struct {
	digest     [32]byte // of the definition's body
	values     uint64   // the checksum of the preprocessed values
	forCluster bool
	bodyOnly   bool           // the circuit lacks its values, so it serves only while the cluster has them
	lean       engine.KeyKind // 0 for the usual kind of key, which a call cannot know before it has the circuit
}

// entry is a key in the cache.
type entry struct {
	id            keyID
	firstID       keyID     // the ID before any call of rename
	value         cachedKey // nil while a call builds the key
	bytes, mapped int64     // all its memory, and the part outside the Go heap
	lastUse       time.Time
	lifetime      time.Duration
}

// demand is the memory that a call needs, in bytes.
type demand struct {
	key, keyMapped int64
	building       int64   // beside the key, while the key is built
	modes          []int64 // beside the key, for each possible mode; the fastest mode is the first and largest
	traces         int64   // the part of each mode that the client has already taken from the machine
}

type claimState int

const (
	awaitingKey claimState = iota // another call supplies or builds the key
	preparing                     // the call computes its demand; a supplier also waits for its client
	queued
	running
)

// claim is the ledger's record of one call.
type claim struct {
	id      keyID
	bytes   int64 // what the call holds even while it waits
	state   claimState
	arrived time.Time
	asked   time.Time // when the call was told to supply the key; zero for other calls
	demand
	reserved int64 // the working memory of a running call
	mapped   int64 // the part of it that lies outside the Go heap in the current stage
	builds   bool  // the call is building its key
}

// grant lets a waiting call continue. A call that is not yet admitted prepares its demand and queues. If key
// is nil, such a call also asks its client for the values, and an admitted call builds the key.
type grant struct {
	admitted bool
	key      cachedKey
	mode     int // an index into demand.modes
}

// reading is a measurement of time and memory.
type reading struct {
	now            time.Time
	availableBytes int64 // the memory that the machine has for the engine, including what the engine holds; 0 if unknown
	held           int64 // the heap and the buffers, including garbage and free buffers
}

// decisions are carried out in the order of the fields.
type decisions struct {
	evicted []cachedKey
	reclaim bool // return garbage and free buffers to the system
	grants  map[*claim]grant
}

func (l *ledger) join(c *claim, now time.Time) { l.claims, c.arrived = append(l.claims, c), now }

func (l *ledger) queue(c *claim, d demand) { c.state, c.demand = queued, d }

func (l *ledger) built(c *claim, key cachedKey) { l.find(c.id).value, c.builds = key, false }

// rename gives another ID to the key that a call is building, unless a key with that ID exists.
func (l *ledger) rename(c *claim, id keyID) bool {
	if l.find(id) != nil {
		return false
	}
	e := l.find(c.id)
	e.id, c.id = id, id
	return true
}

// holdEarly sets memory aside for an early commitment, if the engine has no other work and memory is plentiful. It never
// waits, and a call that is alone always runs, so the commitment cannot cause a deadlock.
func (l *ledger) holdEarly(bytes, availableBytes int64) bool {
	if len(l.claims) > 0 || l.early > 0 || l.used()+bytes >= l.capacity(availableBytes, 0)/4 {
		return false
	}
	l.early = bytes
	return true
}

// leave ends a claim in any state. If its key is unfinished, another call takes over.
func (l *ledger) leave(c *claim, now time.Time) {
	l.claims = without(l.claims, c)
	l.leaveGarbage(now)
	if c.state != running {
		return
	}
	e := l.find(c.id)
	l.keys, e.lastUse = without(l.keys, e), now
	if !c.builds {
		l.keys = append(l.keys, e)
	}
}

// leaveGarbage records the end of some work, so that an idle engine returns its memory.
func (l *ledger) leaveGarbage(now time.Time) { l.lastLeave, l.needsCleanUp = now, true }

// empty reports whether nothing is left to decide until the next call joins.
func (l *ledger) empty() bool { return len(l.claims) == 0 && len(l.keys) == 0 && !l.needsCleanUp }

func (l *ledger) decide(r reading) decisions {
	d := decisions{grants: map[*claim]grant{}}
	blocked := false
	for _, c := range l.claims {
		e := l.find(c.id)
		if c.state == queued && !blocked && e == nil && c.asked.IsZero() {
			c.state = awaitingKey // an earlier call has needed the key's memory
		}
		switch {
		case e != nil && e.value == nil: // the key is being built
		case c.state == queued && !blocked:
			blocked = !l.admit(c, e, r, &d)
		case c.state == awaitingKey && e != nil:
			c.state, d.grants[c] = preparing, grant{key: e.value}
		case c.state == awaitingKey && l.needsSupplier(c.id, r.now):
			c.state, c.asked, d.grants[c] = preparing, r.now, grant{}
		}
	}
	l.shrinkCache(r, &d)
	if l.needsCleanUp && l.idleTime(r.now) >= buffersLifetime {
		l.needsCleanUp, d.reclaim = false, true
	}
	if d.reclaim {
		l.garbage = 0
	}
	return d
}

// needsSupplier reports whether one more client should be asked for the values of a missing key.
func (l *ledger) needsSupplier(id keyID, now time.Time) bool {
	timeout := valuesTimeout
	for _, c := range l.claims {
		if c.id != id || c.asked.IsZero() {
			continue
		}
		if c.state == queued || now.Sub(c.asked) < timeout {
			return false
		}
		timeout = min(2*timeout, time.Minute)
	}
	return true
}

// admit lets a call run if its memory is free, or is held only by unused keys. The key is nil if it is missing.
//
// The call gets the fastest mode that would fit without other calls. Each proof uses all cores, so waiting costs
// less than frugal mode. A shortage on the machine may pass, so a call that is alone always runs.
func (l *ledger) admit(c *claim, key *entry, r reading, d *decisions) bool {
	capacity, mode := l.capacity(r.availableBytes, c.traces), 0
	for mode < len(c.modes)-1 && baseBytes+c.key+c.modes[mode] > capacity {
		mode++
	}
	work, newKey := c.modes[mode], int64(0)
	if key == nil {
		work, newKey = max(work, c.building), c.key
	}
	spare, awaited := l.unusedKeys()
	alone := !slices.ContainsFunc(l.claims, func(c *claim) bool { return c.state == running })
	switch {
	case alone:
		awaited = without(awaited, key)
		spare = append(spare, awaited...)
	case r.availableBytes != 0 && r.now.Sub(c.arrived) < settleTime && l.used()-totalBytes(spare)+work+newKey > r.availableBytes/3:
		return false
	default:
		capacity = l.capacity(r.availableBytes-r.availableBytes/8, c.traces) // the client's other threads need memory too
	}
	excess := l.used() + work + newKey - capacity
	if !alone && excess > totalBytes(spare) {
		return false
	}
	// A running call may not yet hold all that it has reserved, so an earlier measurement can show more garbage.
	l.garbage = max(l.garbage, r.held-(l.used()-baseBytes))
	// A repeated set-up builds the key of the earlier set-up again, and would otherwise hold both keys.
	if i := slices.IndexFunc(spare, func(e *entry) bool { return e.firstID == c.id && !slices.Contains(awaited, e) }); i >= 0 {
		excess -= spare[i].bytes
		l.evict(spare[i], d)
		spare = slices.Delete(spare, i, i+1)
	}
	for ; excess > 0 && len(spare) > 0; spare = spare[1:] {
		excess -= spare[0].bytes
		l.evict(spare[0], d)
	}
	if key == nil {
		key = &entry{id: c.id, firstID: c.id, bytes: c.key, mapped: c.keyMapped, lifetime: idleLifetime}
		if lastUse, ok := l.expired[c.id]; ok && r.now.Sub(lastUse) < maxLifetime {
			key.lifetime = 2 * r.now.Sub(lastUse)
		}
		l.keys, c.builds = append(l.keys, key), true
	}
	c.state, c.reserved, d.grants[c] = running, work, grant{true, key.value, mode}
	d.reclaim = d.reclaim || l.garbage > minorGarbageBytes && l.used()+l.garbage > capacity
	return true
}

// shrinkCache evicts the unused keys that have expired, or whose memory the client may need. All but
// the newest of them share a third of the machine's available memory.
func (l *ledger) shrinkCache(r reading, d *decisions) {
	spare, _ := l.unusedKeys()
	lasting, left := make([]bool, len(spare)), int64(smallKeysBytes)
	for i, e := range slices.Backward(spare) {
		if e.bytes <= left {
			lasting[i], left = true, left-e.bytes
		}
	}
	for i, e := range spare {
		switch {
		case r.now.Sub(e.lastUse) >= maxLifetime, !lasting[i] && l.idleTime(r.now) >= e.lifetime:
			maps.DeleteFunc(l.expired, func(_ keyID, lastUse time.Time) bool { return r.now.Sub(lastUse) >= maxLifetime })
			l.expired[e.id] = e.lastUse
			l.evict(e, d)
		case len(l.keys) > maxCached, r.availableBytes != 0 && (totalBytes(spare[i:len(spare)-1]) > r.availableBytes/3 || e.bytes > r.availableBytes-r.availableBytes/16):
			l.evict(e, d)
		}
	}
}

func (l *ledger) evict(e *entry, d *decisions) {
	l.keys, d.evicted = without(l.keys, e), append(d.evicted, e.value)
	d.reclaim = d.reclaim || e.bytes > tinyKeyBytes
}

// mayKeep reports whether the only call may leave buffers mapped for the next call, which saves that call its page faults.
func (l *ledger) mayKeep(availableBytes int64) bool {
	return len(l.claims) == 1 && l.used()+mostSpareBytes < l.capacity(availableBytes, 0)/4
}

// heapLimit is the memory that the buffers of keys and running calls leave for the Go heap. It is math.MaxInt64
// if memory is plentiful.
func (l *ledger) heapLimit(availableBytes int64) int64 {
	capacity, used := l.capacity(availableBytes, 0), l.used()
	if len(l.claims) == 0 || used < capacity/4 {
		return math.MaxInt64
	}
	var mapped int64
	for _, c := range l.claims {
		mapped += c.mapped
	}
	for _, e := range l.keys {
		mapped += e.mapped
	}
	// Free buffers fill the mapped memory up to keptBytes.
	return max(capacity-max(mapped, keptBytes), used-mapped, baseBytes) - baseBytes
}

// capacity is the memory that the engine may use, if it takes over traces of the given size.
func (l *ledger) capacity(availableBytes, traces int64) int64 {
	if availableBytes == 0 {
		return l.limit
	}
	return min(l.limit, availableBytes+traces)
}

func (l *ledger) used() int64 {
	used := baseBytes + totalBytes(l.keys) + l.early
	for _, c := range l.claims {
		used += c.bytes + c.reserved
	}
	return used
}

// wanted is the memory that the queued calls ask for.
func (l *ledger) wanted() (total int64) {
	for _, c := range l.claims {
		if c.state == queued {
			total += c.key + c.modes[0]
		}
	}
	return total
}

// unusedKeys returns the keys that no call needs, and the keys that only waiting calls need.
func (l *ledger) unusedKeys() (spare, awaited []*entry) {
	inUse := map[keyID]bool{}
	for _, c := range l.claims {
		inUse[c.id] = inUse[c.id] || c.state == running
	}
	for _, e := range l.keys {
		if used, needed := inUse[e.id]; !needed {
			spare = append(spare, e)
		} else if !used {
			awaited = append(awaited, e)
		}
	}
	return spare, awaited
}

func (l *ledger) idleTime(now time.Time) time.Duration {
	if len(l.claims) > 0 || l.early > 0 {
		return 0
	}
	return now.Sub(l.lastLeave)
}

func (l *ledger) find(id keyID) *entry {
	if i := slices.IndexFunc(l.keys, func(e *entry) bool { return e.id == id }); i >= 0 {
		return l.keys[i]
	}
	return nil
}

func totalBytes(keys []*entry) (total int64) {
	for _, e := range keys {
		total += e.bytes
	}
	return total
}

func without[T comparable](list []T, gone T) []T {
	return slices.DeleteFunc(list, func(v T) bool { return v == gone })
}
