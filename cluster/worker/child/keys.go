package child

import (
	"context"
	"errors"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/engine"
)

// Each device proves in a child process of the worker. Loading a proving key is slow, so the process caches its keys, and
// evicts them when it needs memory. The worker mirrors that cache in process.loadedKeys, so that it sends a key only if
// the process lacks it. It sends a key either for a task, or ahead of any task as a preload (see Keep).
//
// The mirror follows the replies of the process, and may therefore lag behind:
//
//	reply                          effect on the mirror
//	the list of keys after a load  it is replaced by that list (recordLoad)
//	a notice of evictions          those keys are removed (recordEviction)
//	a task's key is missing        that key is removed, and so is sent again (recordIfKeyMissing)
//
// The key of a built-in circuit is sent in encoded form. For a circuit that a tenant has registered, the process builds
// the key from the circuit's definition and its preprocessed values, which the worker downloads.

// keyTracker keeps the statistics about a device's keys. It belongs to the device, so it survives a restart of the
// process, which loses all keys.
type keyTracker struct {
	activePreloads atomic.Int32 // the calls of Keep that are under way

	mu                sync.Mutex              // guards the fields below, and loadedKeys of every process
	families          map[device.KeyID]string // the circuit family of each loaded key
	evictionsByFamily map[string]int          // the evictions since the last call of Evicted
	everLoaded        map[device.KeyID]bool   // built-in circuits' keys once loaded, unless a preload evicted them
	counters          worker.KeyStats         // Held and Lost stay empty here; Keys computes them
}

// recordLoad records the reply to a request to load t's key. held lists all keys that the process has afterwards; it
// lacks t's key if a preload did not fit.
func (p *process) recordLoad(t *worker.Task, isPreload bool, held []device.KeyID) {
	tracker, key := p.keyTracker, keyIDOf(t)
	tracker.mu.Lock()
	defer tracker.mu.Unlock()
	if tracker.families == nil {
		tracker.families, tracker.everLoaded = map[device.KeyID]string{}, map[device.KeyID]bool{}
	}
	if !isPreload {
		tracker.addLookups(t.Spec.Family, worker.Lookups{Misses: 1})
	}
	if slices.Contains(held, key) {
		tracker.counters.Loads++
		tracker.families[key] = t.Spec.Family
		if jobspec.KindOf(t.Spec).Key == jobspec.DerivedKey {
			tracker.everLoaded[key] = true
		}
	}
	p.setLoadedKeys(held, isPreload)
}

// recordEviction records that a process has evicted keys for a task.
func (p *process) recordEviction(keys ...device.KeyID) {
	p.keyTracker.mu.Lock()
	defer p.keyTracker.mu.Unlock()
	p.setLoadedKeys(slices.DeleteFunc(slices.Clone(p.loadedKeys), func(k device.KeyID) bool { return slices.Contains(keys, k) }), false /* isPreload */)
}

// setLoadedKeys replaces the list of a process's keys, and counts the keys that have left it as evictions. The caller
// must hold p.keyTracker.mu.
func (p *process) setLoadedKeys(held []device.KeyID, isPreload bool) {
	tracker := p.keyTracker
	for _, old := range p.loadedKeys {
		if slices.Contains(held, old) {
			continue
		}
		if tracker.evictionsByFamily == nil {
			tracker.evictionsByFamily = map[string]int{}
		}
		tracker.evictionsByFamily[tracker.families[old]]++
		if isPreload {
			delete(tracker.everLoaded, old) // The operator has chosen other keys, so Keys must not report this one as lost.
		} else {
			tracker.counters.Evictions++
		}
	}
	maps.DeleteFunc(tracker.families, func(k device.KeyID, _ string) bool { return !slices.Contains(held, k) })
	p.loadedKeys = held
}

// loadedKeyIDs returns the keys that the process has, according to the replies read so far. The caller must not change
// the list.
func (p *process) loadedKeyIDs() []device.KeyID {
	p.keyTracker.mu.Lock()
	defer p.keyTracker.mu.Unlock()
	return p.loadedKeys
}

// recordHit counts a task whose key was in memory.
func (tracker *keyTracker) recordHit(t *worker.Task) {
	tracker.mu.Lock()
	defer tracker.mu.Unlock()
	if jobspec.KindOf(t.Spec).Key != jobspec.NoKey {
		tracker.addLookups(t.Spec.Family, worker.Lookups{Hits: 1})
	}
}

// addLookups adds delta to the hits and misses of a family, and to the totals. The caller must hold tracker.mu.
func (tracker *keyTracker) addLookups(family string, delta worker.Lookups) {
	if tracker.counters.ByFamily == nil {
		tracker.counters.ByFamily = map[string]worker.Lookups{}
	}
	previous := tracker.counters.ByFamily[family]
	tracker.counters.ByFamily[family] = worker.Lookups{Hits: previous.Hits + delta.Hits, Misses: previous.Misses + delta.Misses}
	tracker.counters.Hits += delta.Hits
	tracker.counters.Misses += delta.Misses
}

// Evicted implements worker.Device: it returns the number of evictions in each circuit family since the last call.
func (d *Device) Evicted() map[string]int {
	d.keyTracker.mu.Lock()
	defer d.keyTracker.mu.Unlock()
	count := d.keyTracker.evictionsByFamily
	d.keyTracker.evictionsByFamily = nil
	return count
}

// Keys implements worker.KeyHolder. It reports a built-in circuit's key as lost if the device once had it, and has since
// evicted it for a task or lost it in a restart.
func (d *Device) Keys() worker.KeyStats {
	d.keyTracker.mu.Lock()
	defer d.keyTracker.mu.Unlock()
	stats := d.keyTracker.counters
	stats.ByFamily = maps.Clone(stats.ByFamily)
	if p := d.currentAtomic.Load(); p != nil && !p.hasExited() {
		stats.Held = slices.Clone(p.loadedKeys)
	}
	for k := range d.keyTracker.everLoaded {
		if !slices.Contains(stats.Held, k) {
			stats.Lost = append(stats.Lost, k)
		}
	}
	return stats
}

var _ worker.KeyHolder = (*Device)(nil)

// preloadRetryInterval is how long Keep leaves the device unlocked between two attempts, so that Run can take the lock
// for the task that the process is busy with.
const preloadRetryInterval = 20 * time.Millisecond

var errBusy = errors.New("child: the process has begun its next task, or keeps a witness for it")

// Keep implements worker.Device: it preloads the key of a task. The process must have no task for that, so Keep retries
// until it finds a gap. A device with a backlog might never have one, because Next sends each task while the previous
// one still runs. Next therefore stops doing so while activePreloads is positive.
func (d *Device) Keep(ctx context.Context, t *worker.Task) error {
	d.keyTracker.activePreloads.Add(1)
	defer d.keyTracker.activePreloads.Add(-1)
	for {
		if err := d.tryPreload(ctx, t); !errors.Is(err, errBusy) {
			return err
		}
		select {
		case <-time.After(preloadRetryInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// tryPreload makes one attempt to preload t's key. It returns errBusy if the attempt must be repeated later.
func (d *Device) tryPreload(ctx context.Context, t *worker.Task) error {
	if err := d.lock(ctx); err != nil {
		return err
	}
	defer d.unlock()
	p, err := d.ensureProcess(ctx)
	if err != nil {
		return err
	}
	var refusal device.Message
	busy := false
	cancelled, err := d.runExchange(ctx, p, neededImmediately, func() (err error) {
		p.sendMu.Lock()
		defer p.sendMu.Unlock()
		if p.hasKey(t) {
			return nil
		}
		// The process may already have been sent its next task. It may also keep the witness of an earlier task for
		// reuse, and loading a key would make it discard that witness.
		busy = p.queuedTask != nil || p.hasKeptWitness()
		if busy {
			return nil
		}
		refusal, err = p.loadKey(t, true /* isPreload */)
		return err
	})
	// A reply that refuses the key takes precedence. Without such a reply, busy and err decide.
	switch m := refusal.(type) {
	case nil:
	case *device.Failed:
		if cancelled {
			return ctx.Err()
		}
		return m.Err()
	default:
		return d.handleUnexpectedReply(p, m)
	}
	switch {
	case busy, errors.Is(err, errStaleTask):
		return errBusy
	case err == nil:
		return nil
	case d.ctx.Err() != nil:
		return ErrClosed
	case ctx.Err() != nil:
		return ctx.Err()
	}
	return d.handleCrash(p, err)
}

// loadKey sends t's key to the process, and records the result. If the reply is not the list of held keys, loadKey
// returns that reply as refusal. The caller must hold p.sendMu.
func (p *process) loadKey(t *worker.Task, isPreload bool) (refusal device.Message, err error) {
	key := keyIDOf(t)
	began := time.Now()
	m, err := p.requestKey(t, isPreload)
	if errors.Is(err, errStaleTask) {
		// The process is still proving a withdrawn task, and the reply to this load will be discarded. It is then unknown
		// which preprocessed values the process has for the key, so treat it as evicted, and let its next task load it.
		p.recordEviction(key)
	}
	if err != nil {
		return nil, err
	}
	h, ok := m.(*device.Held)
	if !ok {
		return m, nil
	}
	p.keyLoadNanos.Add(int64(time.Since(began)))
	p.recordLoad(t, isPreload, h.Keys)
	p.device.o.Log.Debug("key loaded", "target", "plonky3", "device", p.device.o.Name, "family", t.Spec.Family, "preload", isPreload, "keys_held", len(h.Keys))
	// Rebuild keyValues, so that it has no entries for evicted keys.
	values := map[device.KeyID]valuesID{key: valuesIDOf(t)}
	for _, k := range h.Keys {
		if k != key {
			values[k] = p.keyValues[k]
		}
	}
	p.keyValues = values
	return nil, nil
}

// requestKey sends t's key, and returns the reply. The caller must hold p.sendMu.
func (p *process) requestKey(t *worker.Task, isPreload bool) (device.Message, error) {
	if t.KeyKind.Traits().Streamed {
		return p.requestStreamedKey(t)
	}
	if err := p.writeRequest(p.loadMessage(t, isPreload), t.ValuesFile, t.ValuesPadding); err != nil {
		return nil, err
	}
	return p.readReply(p.lastTaskID + 1) // This ID skips the late replies to all earlier tasks.
}

// valuesID identifies the preprocessed values behind a key. If the worker has downloaded the same values into another
// file, the key is loaded again, because the process would otherwise keep a second copy in memory.
type valuesID struct {
	digest [32]byte
	file   *os.File
	kind   engine.KeyKind // the kind of key that was built from the values
}

func valuesIDOf(t *worker.Task) valuesID { return valuesID{t.ValuesDigest, t.ValuesFile, t.KeyKind} }

// loadMessage returns the request that loads t's key. The process builds the key of a circuit that a tenant has
// registered from the circuit's definition and preprocessed values.
func (p *process) loadMessage(t *worker.Task, isPreload bool) device.Message {
	if jobspec.KindOf(t.Spec).Key == jobspec.RegisteredKey {
		return &device.LoadCircuit{Fingerprint: t.Spec.Fingerprint, Body: t.Key, Values: t.Values, ValuesInFile: t.ValuesFile != nil, KeyKind: t.KeyKind}
	}
	load := &device.Load{KeyID: keyIDOf(t), Family: t.Spec.Family, Variant: t.Spec.Variant, Blob: t.Key, IsPreload: isPreload}
	if isPreload && t.ProtectedKeys != nil { // With a nil list, the preload may evict nothing.
		load.Evictable = slices.DeleteFunc(slices.Clone(p.loadedKeyIDs()), func(k device.KeyID) bool { return slices.Contains(t.ProtectedKeys, k) })
	}
	return load
}

// hasKey reports whether the process has t's key, built from the same values, according to the replies read so far. It
// is true for a task that needs no key. The caller must hold p.sendMu.
func (p *process) hasKey(t *worker.Task) bool {
	if jobspec.KindOf(t.Spec).Key == jobspec.NoKey {
		return true
	}
	held, wanted := p.keyValues[keyIDOf(t)], valuesIDOf(t)
	continuesEarlierTask := t.KeptWitness != nil || t.Role&device.Resumes != 0
	if continuesEarlierTask && held.kind.ServesSplits() {
		// Accept the kind of key that is loaded. Loading another kind would make the process discard the witness and
		// the results of its earlier task.
		wanted.kind = held.kind
	}
	return slices.Contains(p.loadedKeyIDs(), keyIDOf(t)) && held == wanted
}

// recordIfKeyMissing reports whether answer says that the process lacks t's key. If so, it records the key as evicted,
// so that the next submission loads it again.
//
// This happens because tasks are sent in advance (see pipeline). For example, task B is sent without its key while task
// A runs, because the mirror lists that key. A then evicts the key before B begins.
func (p *process) recordIfKeyMissing(t *worker.Task, answer device.Message) bool {
	if f, ok := answer.(*device.Failed); !ok || f.ID == 0 || f.Code != string(fault.CodeKeyMissing) {
		return false
	}
	p.recordEviction(keyIDOf(t))
	return true
}

// submitWithKeyProgress calls submitTask. While the process builds the key, its progress reports reset the task's stall
// limit, and are passed to t.KeyProgress.
func (p *process) submitWithKeyProgress(t *worker.Task, clock *taskClock) (id uint64, refusal device.Message, err error) {
	reported := false
	p.onKeyProgress = func(m device.KeyProgress) {
		clock.recordProgress()
		if t.KeyProgress != nil {
			reported = true
			t.KeyProgress(m.Done, m.Begun)
		}
	}
	defer func() { p.onKeyProgress = nil }()
	id, refusal, err = p.submitTask(t)
	if reported {
		p.onKeyProgress(device.KeyProgress{Done: 1e6, Begun: 1e6}) // The unit is millionths, so this reports completion.
	}
	return id, refusal, err
}
