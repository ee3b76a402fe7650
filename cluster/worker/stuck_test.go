package worker

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// sticky is a device that is stuck when the test says so.
type sticky struct {
	Device
	mu      sync.Mutex
	stuck   bool
	changed chan struct{}
}

func (s *sticky) Stuck() (bool, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changed = make(chan struct{})
	return s.stuck, s.changed
}

func (s *sticky) set(stuck bool) {
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stuck = stuck
	close(s.changed)
}

func TestStuckDeviceIsFencedOff(t *testing.T) {
	dev := &sticky{}
	bubbleWith(t, func(c *Config) { dev.Device, c.Devices[0] = c.Devices[0], dev }, func(r *rig) {
		r.connect()
		dev.set(true)
		c, h := r.accept()
		if !h.Devices[0].Stuck || !slices.Equal(r.StuckDevices(), []string{"cpu0"}) {
			t.Fatalf("offered %v, stuck %v", h.Devices, r.StuckDevices())
		}
		r.welcome(c)
		c.grant(grant(1))
		c.report(r.t, fence(1), internalv1.Outcome_OUTCOME_DECLINED)
		if r.NotReadyReason() == "" {
			t.Error("a worker without a working device is ready")
		}

		dev.set(false)
		if c, h = r.accept(); h.Devices[0].Stuck {
			t.Fatalf("offered %v after the process has ended", h.Devices)
		}
		r.welcome(c)
		c.grant(grant(2))
		time.Sleep(500 * time.Millisecond)
		c.report(r.t, fence(2), proved)
	})
}

func TestWorkerIsReadyOnlyWithASession(t *testing.T) {
	bubble(t, func(r *rig) {
		c, _ := r.accept()
		if r.NotReadyReason() == "" {
			t.Error("ready before the leader's welcome")
		}
		r.welcome(c)
		synctest.Wait()
		if why := r.NotReadyReason(); why != "" {
			t.Errorf("not ready in a session: %s", why)
		}
		r.net.cut(true)
		c.Close()
		synctest.Wait()
		if r.NotReadyReason() == "" {
			t.Error("ready after the leader has gone")
		}
	})
}

func TestShorterTimeLimitHolds(t *testing.T) {
	for _, c := range []struct{ own, granted, grantedTotal, want time.Duration }{
		{5 * time.Second, time.Minute, 0, 5 * time.Second},
		{time.Minute, 5 * time.Second, 0, 5 * time.Second},
		{time.Minute, 0, 0, time.Minute},
		{0, time.Minute, 0, time.Minute},
		{0, time.Minute, time.Hour, time.Hour},
		{10 * time.Minute, time.Minute, time.Hour, 10 * time.Minute},
	} {
		limits := func() (_, _ time.Duration) { return c.own, 0 }
		bubbleWith(t, func(cfg *Config) { cfg.TimeLimits = limits }, func(r *rig) {
			g := grant(1)
			g.TimeLimitMs, g.TotalTimeLimitMs = c.granted.Milliseconds(), c.grantedTotal.Milliseconds()
			r.connect().grant(g)
			r.dev.set(func() {
				if task := r.dev.tasks[0]; task.TimeLimit != c.want || task.StallLimit != c.granted {
					t.Errorf("%+v: the task has %s in total, and %s without progress", c, task.TimeLimit, task.StallLimit)
				}
			})
		})
	}
}
