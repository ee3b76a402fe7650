package child

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/usercircuit/shapetest"
)

// endlessTask returns a task whose proofs of work take minutes.
func endlessTask(t *testing.T) *worker.Task {
	d := shapetest.Design{
		Ext: field.KoalaBear4, Hash: merkle.Poseidon2, LogBlowup: 1, LogArity: 1, FoldGrinding: challenger.MaxPoWBits,
		Tables: []shapetest.Table{{LogRows: 12, Free: 1, Derived: 1, Terms: 1, Degree: 2}},
	}
	_, statement, traces := d.Files(t)
	return registeredTask(t, d.System(t), statement, traces)
}

// cancelAt runs a task, and cancels it when it reports a stage. The empty stage means that the task has been sent.
func (r *rig) cancelAt(t *testing.T, task *worker.Task, at string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	_, err := r.Run(ctx, task, func(stage string) {
		if stage == at {
			cancel()
		}
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("the task has ended with %v, want its cancellation", err)
	}
}

// wantProcess proves a job, and checks that the process with that ID has done so and that nothing was blamed.
func (r *rig) wantProcess(t *testing.T, pid int) {
	t.Helper()
	if reason, _ := r.SetAside(); reason != "" || r.failureCount != 0 {
		t.Errorf("%d failures are counted, and the GPU is set aside for %q", r.failureCount, reason)
	}
	r.proves(t, small(t))
	if r.PID() != pid {
		t.Errorf("process %d has replaced process %d: %s", r.PID(), pid, r.log)
	}
}

// interruptions take the endless task from a device, each for another reason or at another point.
var interruptions = map[string]func(*testing.T, *rig, *worker.Task){
	"before its first step": func(t *testing.T, r *rig, task *worker.Task) { r.cancelAt(t, task, "") },
	"while it grinds":       func(t *testing.T, r *rig, task *worker.Task) { r.cancelAt(t, task, "fold") },
	"with the next task waiting": func(t *testing.T, r *rig, task *worker.Task) {
		next := small(t).task
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		_, _ = r.Run(ctx, task, func(string) {
			r.Next(&next)
			cancel()
		})
		if _, err := r.Run(t.Context(), &next, nil); err != nil {
			t.Errorf("the next task: %v", err)
		}
	},
	"taken back too late": func(t *testing.T, r *rig, task *worker.Task) {
		r.keep(t, task)
		r.dropAfterStart(t, task)
	},
	"time limit": func(t *testing.T, r *rig, task *worker.Task) {
		task.TimeLimit = 50 * time.Millisecond
		r.fails(t, &job{task: *task}, device.TimeLimit)
	},
	"no progress": func(t *testing.T, r *rig, task *worker.Task) {
		task.StallLimit = 50 * time.Millisecond
		r.fails(t, &job{task: *task}, device.TimeLimit)
	},
	"open coordinator": func(t *testing.T, r *rig, task *worker.Task) {
		task.Role, task.Cut = device.Coordinates|device.AcceptsHelpers, device.Cut{LogShards: 1, Shares: []uint8{2}}
		r.cancelAt(t, task, "prepare")
	},
	"coordinator of a silent helper": func(t *testing.T, r *rig, task *worker.Task) {
		task.Role, task.Links, task.Cut = device.Coordinates, []worker.Link{newSilentLink()}, device.Cut{LogShards: 1}
		r.cancelAt(t, task, "prepare")
	},
	"helper of a silent coordinator": func(t *testing.T, r *rig, task *worker.Task) {
		task.Role, task.Links, task.Cut = device.Helps, []worker.Link{newSilentLink()}, device.Cut{LogShards: 1}
		task.TimeLimit = 50 * time.Millisecond
		r.fails(t, &job{task: *task}, device.TimeLimit)
	},
}

// silentLink leads to a participant that never answers.
type silentLink struct{ *scriptedLink }

func newSilentLink() silentLink { return silentLink{newScriptedLink(nil)} }

func (silentLink) Send(*internalv1.Piece) error { return nil }

func TestInterruptedTaskKeepsItsProcessAndKeys(t *testing.T) {
	for kind, r := range map[string]*rig{"CPU": open(t, nil), "GPU": newTestedGPU().slot(t)} {
		r.o.stopTimeout = time.Hour
		r.proves(t, small(t))
		pid := r.PID()
		for name, interrupt := range interruptions {
			t.Run(kind+"/"+name, func(t *testing.T) {
				interrupt(t, r, endlessTask(t))
				r.wantProcess(t, pid)
			})
		}
		if misses := r.Keys().ByFamily[small(t).task.Spec.Family].Misses; misses != 1 {
			t.Errorf("%s: the key of the other job was loaded %d times", kind, misses)
		}
	}
}

func TestTaskCancelledWhileItsKeyIsMadeKeepsItsProcess(t *testing.T) {
	r := open(t, func(o *Options) { o.Env, o.stopTimeout = append(o.Env, pulseVariable+"=1ms"), time.Hour })
	pid := r.PID()
	s := shapetest.Copy{LogRows: 13, Width: 1, PrepWidth: 64, LogBlowup: 4}.System(t)
	s.PrepCap = make([]merkle.Digest, 1<<s.FRI.CapHeight) // The device refuses the key, but only at its end.
	task, _ := circuitTask(t)
	task.Key, task.Values = definition.EncodeBody(s), definition.EncodeValues(s)
	task.Spec.Fingerprint = blake3.Sum256(task.Key)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	task.KeyProgress = func(_, _ uint32) { cancel() }
	if _, err := r.Run(ctx, task, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("the task has ended with %v, want its cancellation", err)
	}
	r.wantProcess(t, pid)
}

// cancelInStep cancels a task while the process is inside a step that never ends. The channel is closed when Run has returned.
func (r *rig) cancelInStep(t *testing.T, needed <-chan struct{}) <-chan struct{} {
	r.plant(t, "hang")
	task, ended := small(t).task, make(chan struct{})
	task.Needed = needed
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer close(ended)
		if _, err := r.Run(ctx, &task, nil); !errors.Is(err, context.Canceled) {
			t.Errorf("the task has ended with %v, want its cancellation", err)
		}
	}()
	r.awaitHang(t)
	cancel()
	return ended
}

func TestLongStepLosesItsProcessOnceTheDeviceIsNeeded(t *testing.T) {
	r := newTestedGPU().slot(t)
	r.o.stopTimeout, r.o.idleStopTimeout = time.Millisecond, time.Hour
	p, needed := r.current, make(chan struct{})
	ended := r.cancelInStep(t, needed)
	select {
	case <-ended:
		t.Error("the process has ended although nothing waits for its device")
	case <-time.After(100 * time.Millisecond):
	}
	close(needed)
	<-ended
	r.plant(t, "")
	if !p.hasExited() || r.failureCount != 0 || !r.provesOnGPU(t) || strings.Contains(r.log.String(), "set aside") {
		t.Errorf("the process has stayed, or the GPU was blamed: %s", r.log)
	}
}

func TestLongStepLosesItsProcessOnAnIdleDevice(t *testing.T) {
	r := open(t, func(o *Options) { o.idleStopTimeout = time.Millisecond })
	p := r.current
	<-r.cancelInStep(t, make(chan struct{}))
	if !p.hasExited() {
		t.Error("the process has stayed")
	}
}

func TestStopTimeoutStandsStillDuringAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p pauseClock
		late, cancel := p.withTimeout(t.Context(), time.Second)
		defer cancel()
		began, resume := time.Now(), p.begin()
		time.AfterFunc(time.Minute, resume)
		<-late.Done()
		if took := time.Since(began); took != time.Minute+time.Second {
			t.Errorf("the timeout has expired after %v", took)
		}
	})
}

func TestStopTimeoutFollowsTheCostOfARestart(t *testing.T) {
	for _, c := range []struct{ start, keys, want time.Duration }{
		{20 * time.Millisecond, 0, stopTimeoutMin},
		{1400 * time.Millisecond, 100 * time.Millisecond, 1500 * time.Millisecond},
		{time.Second, time.Hour, time.Second + stopTimeoutForKeys},
		{time.Minute, 0, stopTimeoutMax},
	} {
		p := &process{startDuration: c.start}
		p.keyLoadNanos.Store(int64(c.keys))
		if got := p.restartCost(); got != c.want {
			t.Errorf("%+v: the timeout is %v", c, got)
		}
	}
}
