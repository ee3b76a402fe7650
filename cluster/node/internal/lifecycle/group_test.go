package lifecycle

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestNextFiresAtMultiples(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewGroup(t.Context())
		for _, c := range []struct{ work, pause, want time.Duration }{
			{work: 0, pause: 500, want: 500},
			{work: 30, pause: 500, want: 1000},
			{work: 700, pause: 500, want: 2000},
			{work: 1, pause: 250, want: 2250},
			{work: 0, pause: 1000, want: 3000},
		} {
			time.Sleep(c.work)
			if got := (<-p.Next(c.pause)).Sub(p.origin); got != c.want {
				t.Errorf("%+v: at %v", c, got)
			}
		}
	})
}

func TestStopEndsGoroutinesAndRefusesNewOnes(t *testing.T) {
	g, ended := NewGroup(t.Context()), false
	if !g.Go(func(ctx context.Context) { <-ctx.Done(); ended = true }) {
		t.Fatal("a new group refuses a goroutine")
	}
	g.Stop()
	g.Wait()
	if !ended {
		t.Error("Wait returned before the goroutine had ended")
	}
	if g.Go(func(context.Context) { t.Error("a goroutine ran after Stop") }) {
		t.Error("a stopped group accepts a goroutine")
	}
}

func TestOnlyTheFirstFaultIsKept(t *testing.T) {
	g, first := NewGroup(t.Context()), errors.New("first")
	if g.Err() != nil {
		t.Errorf("a new group has the fault %v", g.Err())
	}
	g.Fail(first)
	g.Fail(errors.New("second"))
	if <-g.Failed(); g.Err() != first {
		t.Errorf("the fault is %v, want %v", g.Err(), first)
	}
}
