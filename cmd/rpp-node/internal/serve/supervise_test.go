package serve

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/remote"
)

func TestSupervisor(t *testing.T) {
	timeout := remote.Stretched(stallTimeout)
	stuck := func(_ context.Context, _ *supervisor) error { time.Sleep(time.Hour); return nil }
	obedient := func(ctx context.Context, _ *supervisor) error { <-ctx.Done(); return ctx.Err() }
	stepwise := func(_ context.Context, s *supervisor) error {
		for range 4 {
			s.begin("next", stallTimeout)
			time.Sleep(timeout / 2)
		}
		return nil
	}
	writing := func(_ context.Context, s *supervisor) error {
		for range 4 {
			s.noteProgress()
			time.Sleep(timeout / 2)
		}
		return nil
	}
	for _, c := range []struct {
		name    string
		work    func(context.Context, *supervisor) error
		busy    bool
		signals int
		took    time.Duration
		want    string
	}{
		{"a stalled step", stuck, false, 0, timeout, "no progress for"},
		{"a long step that works", stuck, true, 0, time.Hour, ""},
		{"many slow steps", stepwise, false, 0, 2 * timeout, ""},
		{"many slow writes", writing, false, 0, 2 * timeout, ""},
		{"a signal", obedient, false, 1, 0, errAborted.Error()},
		{"a signal during a stalled step", stuck, false, 1, abortTimeout, "signal while reading"},
		{"two signals", stuck, false, 2, 0, "signal while reading"},
	} {
		synctest.Test(t, func(t *testing.T) {
			defer time.Sleep(time.Hour)
			s, began := newSupervisor(io.Discard, make(chan os.Signal, 2)), time.Now()
			s.usage = func() (u resourceUsage) {
				if c.busy {
					u.cpu = time.Since(began) / 10
				}
				return u
			}
			for range c.signals {
				s.signals <- os.Interrupt
			}
			s.begin("reading", stallTimeout)
			err := s.run(func(ctx context.Context) error { return c.work(ctx, s) })
			if time.Since(began) != c.took || (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: after %s: %v", c.name, time.Since(began), err)
			}
		})
	}
}

func TestSignalAtTheEndOfAStartIsKept(t *testing.T) {
	s := newSupervisor(io.Discard, make(chan os.Signal, 2))
	s.begin("reading", stallTimeout)
	s.signals <- os.Interrupt
	if err := s.run(func(ctx context.Context) error { <-ctx.Done(); return nil }); err != nil {
		t.Fatal(err)
	}
	if err := s.run(func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }); !errors.Is(err, errAborted) {
		t.Errorf("the next phase: %v", err)
	}
}

func TestInterruptedJoinIsNoSuccess(t *testing.T) {
	s := newSupervisor(io.Discard, make(chan os.Signal, 2))
	s.begin("joining the cluster", joinStallTimeout)
	s.signals <- os.Interrupt
	err := s.run(func(ctx context.Context) error { <-ctx.Done(); return errors.New("no voter answers") })
	if code, status := exit.Classify(err); code != "E402-interrupted" || status != exit.Runtime {
		t.Errorf("%v gives %s and the exit code %d", err, code, status)
	}
}
