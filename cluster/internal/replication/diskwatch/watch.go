package diskwatch

import (
	"context"
	"slices"
	"sync"
	"time"
)

const (
	// historyCount is how many probes decide what is usual for a disk.
	historyCount = 5
	// usualFactor is how many times longer than usual a write may take before it is a stall.
	usualFactor = 3
	// growthMax bounds how far a slow disk raises the limit and the pause.
	growthMax = 20
	// looksPerLimit is how often a waiting probe is examined within the configured limit.
	looksPerLimit = 20
)

// Store is what a Watch probes.
type Store interface {
	// Probe makes a synced write. The store itself reports a write that fails.
	Probe() error
	// Syncs counts the syncs that the store has completed, for any writer.
	Syncs() uint64
}

// Config says how a Watch measures.
type Config struct {
	Pause time.Duration // between two probes of a store
	Limit time.Duration // without a completed sync, after which a fast disk is stalled
	Slow  time.Duration // a disk is slow if each of its recent syncs took longer
	// Changed is called when a store stalls and when it recovers. It may be nil.
	Changed func(Condition)
}

// Condition is the state of the disk below one store.
type Condition struct {
	Store   string
	Stalled bool
	Slow    bool
	Waited  time.Duration // how long the probe in progress has seen no completed sync
	Usual   time.Duration // the median of the recent probes
}

// Watch watches the stores of one node.
type Watch struct {
	cfg   Config
	mu    sync.Mutex // guards disks and their measurements; never held across a call to a store
	disks []*disk
}

type disk struct {
	name    string
	store   Store
	waited  time.Duration
	history [historyCount]time.Duration // oldest first
}

// New makes a watch without stores.
func New(c Config) *Watch {
	if c.Changed == nil {
		c.Changed = func(Condition) {}
	}
	return &Watch{cfg: c}
}

// Add names a store to watch. It must be called before Run.
func (w *Watch) Add(name string, s Store) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.disks = append(w.disks, &disk{name: name, store: s})
}

// Run probes until ctx ends. It does not wait for a probe that is stalled.
func (w *Watch) Run(ctx context.Context) {
	var all sync.WaitGroup
	for _, d := range w.disks {
		all.Go(func() {
			for w.probe(ctx, d) {
				select {
				case <-ctx.Done():
					return
				case <-time.After(w.grown(w.cfg.Pause, d.usual())): // only this goroutine writes the history
				}
			}
		})
	}
	all.Wait()
}

// probe measures one write. It returns false if ctx ended first.
func (w *Watch) probe(ctx context.Context, d *disk) bool {
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = d.store.Probe()
	}()
	step := w.cfg.Limit / looksPerLimit
	look := time.NewTicker(step)
	defer look.Stop()
	var longest time.Duration
	for last, syncs := time.Now(), d.store.Syncs(); ; {
		select {
		case <-ctx.Done():
			return false
		case <-done:
			longest = max(longest, d.waited+min(time.Since(last), step), time.Microsecond) // 0 stands for no probe.
			w.update(d, func() {
				copy(d.history[:], d.history[1:])
				d.history[historyCount-1], d.waited = longest, 0
			})
			return true
		case <-look.C:
		}
		// One step for each look, however late it comes: the rest was spent waiting for the CPU.
		waited := d.waited + step
		last, longest = time.Now(), max(longest, waited)
		if now := d.store.Syncs(); now != syncs {
			syncs, waited = now, 0
		}
		w.update(d, func() { d.waited = waited })
	}
}

// update changes the measurements of a disk, and reports a stall that begins or ends.
func (w *Watch) update(d *disk, change func()) {
	w.mu.Lock()
	before := w.condition(d)
	change()
	after := w.condition(d)
	w.mu.Unlock()
	if after.Stalled != before.Stalled {
		w.cfg.Changed(after)
	}
}

func (d *disk) usual() time.Duration {
	sorted := d.history
	slices.Sort(sorted[:])
	return sorted[historyCount/2]
}

// grown is a configured duration, raised for a disk whose writes usually take long.
func (w *Watch) grown(base, usual time.Duration) time.Duration {
	return min(max(base, usualFactor*usual), growthMax*base)
}

func (w *Watch) condition(d *disk) Condition {
	usual := d.usual()
	return Condition{
		Store: d.name, Waited: d.waited, Usual: usual,
		Stalled: d.waited >= w.grown(w.cfg.Limit, usual), Slow: slices.Min(d.history[:]) > w.cfg.Slow,
	}
}

// Conditions returns the state of each store.
func (w *Watch) Conditions() []Condition {
	w.mu.Lock()
	defer w.mu.Unlock()
	list := make([]Condition, len(w.disks))
	for i, d := range w.disks {
		list[i] = w.condition(d)
	}
	return list
}

// SyncTime returns a low and a high estimate of how long a sync takes on the slowest store. These are the latest probe and
// the median, so a single slow probe does not raise the low estimate. The high estimate is 0 only before the first probe.
func (w *Watch) SyncTime() (low, high time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, d := range w.disks {
		latest, usual := d.history[historyCount-1], d.usual()
		low = max(low, min(latest, usual))
		high = max(high, latest, usual)
	}
	return low, high
}

// Stalled reports whether any store is stalled.
func (w *Watch) Stalled() bool {
	return slices.ContainsFunc(w.Conditions(), func(c Condition) bool { return c.Stalled })
}

// Waiting reports whether any store has waited for a third of its limit, and so may be stalled.
func (w *Watch) Waiting() bool {
	return slices.ContainsFunc(w.Conditions(), func(c Condition) bool { return c.Waited >= w.grown(w.cfg.Limit, c.Usual)/3 })
}

// ForElection returns the settings for a voter with that election timeout. A stall is noticed
// within seven timeouts, which leaves three for the election and for clients to try again.
func ForElection(timeout time.Duration) Config {
	return Config{Pause: timeout * 3 / 2, Limit: 5 * timeout, Slow: timeout * 2 / 3}
}
