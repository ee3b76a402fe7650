package child

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"rpp-node/cluster/worker/device"
)

// haltOnSignal does for a plantedGPU what the program does for a real GPU, unless the plant file says "deaf".
func haltOnSignal() {
	received := make(chan os.Signal, 1)
	signal.Notify(received, device.HaltSignal)
	go func() {
		if <-received; !planted("deaf") {
			note(haltedSuffix)
			os.Exit(1)
		}
	}()
}

func (r *rig) hasHalted() bool { return r.hasNoted(haltedSuffix) }

func TestGPUProcessIsHaltedInsteadOfKilled(t *testing.T) {
	for _, reason := range []string{"cancelled", "time limit", "closed"} {
		r := newTestedGPU().slot(t)
		r.o.haltTimeout = time.Hour // The process is in the middle of a task that never ends, and must not need this time.
		r.plant(t, "hang")
		ctx, cancel := context.WithCancel(t.Context())
		task, p := small(t).task, r.current
		r.keep(t, &task)
		r.Next(&task)
		r.awaitHang(t)
		if reason == "time limit" {
			task.TimeLimit = time.Millisecond
		}
		_, err := r.Run(ctx, &task, func(string) {
			switch reason {
			case "cancelled":
				cancel()
			case "closed":
				go r.Close()
			}
		})
		cancel()
		if err == nil || !r.hasHalted() || p.exitInfo().signal != 0 {
			t.Errorf("%s: the task ends with %v, and the process with %+v; halted: %v", reason, err, p.exitInfo(), r.hasHalted())
		}
	}
}

func TestGPUProcessThatDoesNotHaltIsKilled(t *testing.T) {
	r := newTestedGPU().slot(t)
	r.o.haltTimeout = time.Millisecond
	r.plant(t, "deaf")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	task, p := small(t).task, r.current
	_, err := r.Run(ctx, &task, func(string) {
		r.awaitHang(t)
		cancel()
	})
	if !errors.Is(err, context.Canceled) || p.exitInfo().signal != syscall.SIGKILL {
		t.Errorf("the task ends with %v, and the process with %+v", err, p.exitInfo())
	}
	if r.plant(t, ""); !r.provesOnGPU(t) {
		t.Error("the next task does not use the GPU")
	}
}
