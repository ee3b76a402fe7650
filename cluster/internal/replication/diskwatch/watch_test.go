package diskwatch

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// fakeStore has probes that take a set time, and syncs that the test counts.
type fakeStore struct {
	delay atomic.Int64
	syncs atomic.Uint64
}

func (s *fakeStore) Syncs() uint64 { return s.syncs.Load() }

func (s *fakeStore) Probe() error {
	for began := time.Now(); time.Since(began) < time.Duration(s.delay.Load()); {
		time.Sleep(10 * time.Millisecond)
	}
	return nil
}

func TestConditions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var changes atomic.Int32
		c := ForElection(300 * time.Millisecond)
		c.Changed = func(Condition) { changes.Add(1) }
		s, w := new(fakeStore), New(c)
		w.Add("data", s)
		ctx, cancel := context.WithCancel(context.Background())
		go w.Run(ctx)
		step := func(what string, delay, span time.Duration, stalled, slow bool) {
			t.Helper()
			s.delay.Store(int64(delay))
			time.Sleep(span)
			if got := w.Conditions()[0]; got.Stalled != stalled || got.Slow != slow || w.Stalled() != stalled {
				t.Errorf("%s: %+v", what, got)
			}
		}
		step("a fast disk", 0, time.Minute, false, false)
		step("a slow disk", 250*time.Millisecond, time.Minute, false, true)
		step("a fast disk again", 0, 5*time.Second, false, false)
		for range 10 {
			s.syncs.Add(1)
			step("a probe behind other writes", time.Hour, time.Second, false, false)
		}
		step("a long stall", time.Hour, time.Minute, true, false)
		step("the end of the stall", 0, 3*time.Second, false, false)
		step("the next stall, which is noticed as soon", time.Hour, 2100*time.Millisecond, true, false)
		if n := changes.Load(); n != 3 {
			t.Errorf("%d changes were reported, want 3", n)
		}
		cancel()
		s.delay.Store(0)
		time.Sleep(time.Second)
	})
}

func TestSyncTime(t *testing.T) {
	const fast, slow = time.Millisecond, time.Second
	for _, c := range []struct {
		what      string
		history   [historyCount]time.Duration
		low, high time.Duration
	}{
		{"the first probe", [...]time.Duration{0, 0, 0, 0, slow}, 0, slow},
		{"one slow sync", [...]time.Duration{fast, fast, fast, fast, slow}, fast, slow},
		{"mostly slow syncs", [...]time.Duration{fast, slow, fast, slow, slow}, slow, slow},
		{"a recovery", [...]time.Duration{slow, slow, slow, slow, fast}, fast, slow},
	} {
		w := &Watch{disks: []*disk{{history: c.history}, {}}}
		if low, high := w.SyncTime(); low != c.low || high != c.high {
			t.Errorf("%s: from %v to %v", c.what, low, high)
		}
	}
}
