package family

import (
	"bytes"
	"errors"
	"math"
	"net"
	"slices"
	"sync"
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
)

// followed returns options, and the distinct fractions that were reported as done in each stage.
func followed() (engine.Options, map[stark.Stage][]float64) {
	var mu sync.Mutex
	marks, stage := map[stark.Stage][]float64{}, stark.StagePrepare
	var since []float64 // A stage's first report precedes its Begin.
	o := engine.Options{Device: cpu, Plan: shard.Plan{LogCrown: 3, LogGather: 3}}
	o.Progress = func(done, _ float64) {
		mu.Lock()
		defer mu.Unlock()
		since = slices.Compact(append(since, done))
	}
	o.Begin = func(next stark.Stage) {
		mu.Lock()
		defer mu.Unlock()
		marks[stage] = since
		stage, since = next, []float64{since[len(since)-1]}
	}
	return o, marks
}

func TestFamilyReportsProgressWithinAStage(t *testing.T) {
	f := small()
	for name, change := range map[string]func(*engine.Options){
		"frugal": func(o *engine.Options) { o.Frugal = true },
		"open split": func(o *engine.Options) {
			o.Group = &engine.Group{State: new(engine.StateHolder), Listener: new(split.Listener)}
		},
		"split with a helper": func(o *engine.Options) {
			here, there := net.Pipe()
			helping := engine.Options{Device: cpu, Plan: o.Plan, Group: &engine.Group{State: new(engine.StateHolder)}}
			o.Group = &engine.Group{State: new(engine.StateHolder), Helpers: []*split.Peer{{Stream: here}}}
			ended := make(chan error)
			go func() { ended <- Help(there, &f.keys, f.spec, f.witness, helping) }()
			t.Cleanup(func() {
				here.Close()
				if err := <-ended; err != nil {
					t.Errorf("the helper: %v", err)
				}
				helping.Group.State.Release()
			})
		},
	} {
		o, marks := followed()
		change(&o)
		made, err := f.make(o)
		if o.Group != nil {
			o.Group.State.Release()
		}
		if err != nil || !bytes.Equal(made.File.Encode(), f.file) {
			t.Fatalf("%s: the proof differs (%v)", name, err)
		}
		// The first mark is the start of the stage, and the last is the start of the next stage.
		if trace := marks[stark.StageTrace]; len(trace) < 3 || !slices.IsSorted(trace) {
			t.Errorf("%s: the commitment to the traces has the marks %v", name, trace)
		}
	}
}

func TestFamilyCanBeFollowedAndStopped(t *testing.T) {
	f, errEnough := small(), errors.New("enough")
	var done float64
	o := onCPU
	o.Progress = func(fraction, _ float64) { done = math.Max(done, fraction) }
	o.Stop = func() error {
		if done > 0.3 {
			return errEnough
		}
		return nil
	}
	if _, err := Make(&f.keys, f.spec, f.witness, o); !errors.Is(err, errEnough) || done > 0.99 {
		t.Errorf("%v after %v of the work", err, done)
	}
}
