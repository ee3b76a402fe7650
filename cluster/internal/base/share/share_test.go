package share

import (
	"fmt"
	"testing"
	"time"
)

func TestPool(t *testing.T) {
	p := Pool{Size: 100, Reserved: 10, Spare: 16}
	fill := func(party string) (n int64) {
		for p.Take(party, 1) {
			n++
		}
		return n
	}
	if n := fill("greedy"); n != 74 {
		t.Errorf("the first party took %d, want 74", n)
	}
	for i := range 8 {
		if n := fill(fmt.Sprint("modest", i)); n != 2 {
			t.Errorf("party %d took %d of the spare part, want 2", i, n)
		}
	}
	if late, privileged := fill("late"), fill(Privileged); late != 0 || privileged != 10 {
		t.Errorf("of the reserved part, a party took %d and the privileged took %d", late, privileged)
	}
	p.Release("greedy", 74)
	if p.Used() != 26 || p.Held("greedy") != 0 || len(p.held) != 9 {
		t.Errorf("after a release: %+v", p)
	}
}

func TestRate(t *testing.T) {
	r, now := Rate{Burst: 3, Interval: time.Minute}, time.Unix(1e9, 0)
	acts := func(party string) (n int) {
		for ; r.Wait(party, now) == 0; n++ {
			r.Charge(party, now)
		}
		return n
	}
	if a, b := acts("a"), acts("b"); a != 3 || b != 3 || r.Wait("a", now) != time.Minute {
		t.Errorf("bursts of %d and %d, then a wait of %v", a, b, r.Wait("a", now))
	}
	if r.Refund("a"); acts("a") != 1 {
		t.Error("a refund does not allow one more act")
	}
	now = now.Add(-48 * time.Hour)
	if wait := r.Wait("a", now); wait != 0 {
		t.Errorf("after the clock was set back, the wait is %v", wait)
	}
	now = now.Add(100 * time.Hour)
	if n := acts("a"); n != 3 || len(r.paid) != 1 {
		t.Errorf("much later: %d acts, and %d parties are remembered", n, len(r.paid))
	}
}
