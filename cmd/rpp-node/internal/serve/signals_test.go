package serve

import (
	"context"
	"fmt"
	"io"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
)

// busyNode is a node whose proof never finishes.
type busyNode struct{ reclaimAt time.Time }

func (*busyNode) Name() string                    { return "w" }
func (*busyNode) Fault() error                    { return nil }
func (*busyNode) Faulted() <-chan struct{}        { return nil }
func (n *busyNode) Reclaim(at time.Time)          { n.reclaimAt = at }
func (*busyNode) Drain(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }

func TestReclaimNoticeSetsTheTimeForDraining(t *testing.T) {
	for _, c := range []struct {
		name           string
		stoppedFirst   bool
		wait, goneFrom time.Duration
	}{
		{"a repeated notice", false, 2 * time.Minute, 2 * time.Minute},
		{"a notice during a drain", true, time.Minute, 2*time.Minute + time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &signals{end: make(chan os.Signal, 1), reclaim: make(chan os.Signal, 1)}
			defer close(s.end)
			if c.stoppedFirst {
				s.end <- os.Interrupt
			} else {
				s.reclaim <- reclaimSignals["USR1"]
			}
			time.AfterFunc(time.Second, func() { s.reclaim <- reclaimSignals["USR1"] })
			n, start := new(busyNode), time.Now()
			err := s.await(&cli.Env{Err: io.Discard, Exit: func(int) {}}, n, &runFlags{Drain: time.Minute, Notice: 2 * time.Minute})
			if err != nil || time.Since(start) != c.wait || n.reclaimAt.Sub(start) != c.goneFrom {
				t.Errorf("%s: waited %s, and the machine is reclaimed after %s: %v", c.name, time.Since(start), n.reclaimAt.Sub(start), err)
			}
		})
	}
}

func TestOnlyASecondStopSignalEndsAReclaimNotice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &signals{end: make(chan os.Signal, 1), reclaim: make(chan os.Signal, 1)}
		s.reclaim <- reclaimSignals["USR1"]
		time.AfterFunc(time.Second, func() { s.end <- os.Interrupt })
		time.AfterFunc(time.Minute, func() { s.end <- os.Interrupt })
		start, exited := time.Now(), make(chan time.Duration, 1)
		err := s.await(&cli.Env{Err: io.Discard, Exit: func(int) { exited <- time.Since(start) }}, new(busyNode), &runFlags{Notice: 2 * time.Minute})
		if after := <-exited; err != nil || after != time.Minute {
			t.Errorf("the process exited after %s: %v", after, err)
		}
	})
}

func TestSIGTERMAsTheReclaimSignal(t *testing.T) {
	for _, c := range []struct {
		reclaimSignal string
		sent          syscall.Signal
		reclaimed     bool
	}{{"TERM", syscall.SIGTERM, true}, {"TERM", syscall.SIGINT, false}, {"USR1", syscall.SIGTERM, false}} {
		synctest.Test(t, func(t *testing.T) {
			s := &signals{end: make(chan os.Signal, 1)}
			s.end <- c.sent
			time.AfterFunc(time.Second, func() { s.end <- c.sent })
			n, start, exited := new(busyNode), time.Now(), make(chan time.Duration, 1)
			f := &runFlags{Signal: c.reclaimSignal, Drain: time.Hour, Notice: 25 * time.Second}
			err := s.await(&cli.Env{Err: io.Discard, Exit: func(int) { exited <- time.Since(start) }}, n, f)
			wait, reclaimAt := f.Drain, time.Time{}
			if c.reclaimed {
				wait, reclaimAt = f.Notice, start.Add(f.Notice)
			}
			if err != nil || time.Since(start) != wait || !n.reclaimAt.Equal(reclaimAt) {
				t.Errorf("%+v: waited %s, and the machine is reclaimed at %s: %v", c, time.Since(start), n.reclaimAt, err)
			}
			if after := <-exited; after != time.Second {
				t.Errorf("%+v: the second signal ends the process after %s", c, after)
			}
		})
	}
}

// failedNode is a node that has a fault.
type failedNode struct {
	busyNode
	fault error
}

func (n *failedNode) Fault() error { return n.fault }

func (*failedNode) Faulted() <-chan struct{} {
	faulted := make(chan struct{})
	close(faulted)
	return faulted
}

func TestLateFailureOfADeviceHasTheExitCodeOfAFailedStart(t *testing.T) {
	for fault, want := range map[error]int{fmt.Errorf("%w: device 0", node.ErrStart): exit.StartUp, io.ErrClosedPipe: exit.Runtime} {
		err := new(signals).await(&cli.Env{Err: io.Discard}, &failedNode{fault: fault}, &runFlags{})
		if _, code := exit.Classify(err); code != want {
			t.Errorf("%v: exit code %d, want %d", err, code, want)
		}
	}
}
