package child

import (
	"bytes"
	"errors"
	"fmt"
	"testing"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
)

// A device with exactly the memory of a plan makes the plan's key and the proof within that memory, and all plans give the
// same proof.
func TestWideKeyMemoryGate(t *testing.T) {
	testenv.Gate(t, "gate-memory")
	run := func(name string, shape shapetest.Copy, threads int, wanted func(engine.ClusterPlan) bool) {
		t.Run(name, func(t *testing.T) { measurePlans(t, shape, threads, wanted) })
	}
	all := func(engine.ClusterPlan) bool { return true }
	whole := func(p engine.ClusterPlan) bool { return !p.Mode.Split }
	run("compact", shapetest.Copy{LogRows: 17, Width: 16, PrepWidth: 72, LogBlowup: 3}, 1, all)
	run("values", shapetest.Copy{LogRows: 18, Width: 4, PrepWidth: 72, LogBlowup: 1}, 1, whole)
	run("registers", shapetest.Copy{LogRows: 11, Width: 6000, PrepWidth: 3000, LogBlowup: 1}, engine.PlannedWorkers, whole)
	if testenv.FullSize(t) {
		run("wide", shapetest.WideKey, 1, all)
	}
}

func measurePlans(t *testing.T, shape shapetest.Copy, threads int, wanted func(engine.ClusterPlan) bool) {
	j := newPlannedJob(t, shape)
	var first []byte
	for _, p := range j.plans {
		if p.Mode.GPU || !wanted(p) {
			continue
		}
		limit := engine.Mebibytes(p.BytesWith(threads)+p.AllBlocksBytes) << 20
		proof, peak, err := j.prove(openWithin(t, limit, threads), p)
		if first == nil {
			first = proof
		}
		name := fmt.Sprintf("columns=%d key=%s mode=%s limit=%dMiB", shape.PrepWidth, p.Key.Name(), p.Mode.Bits(), limit>>20)
		fmt.Printf("worker-memory %s peak=%dMiB\n", name, peak>>20)
		if err != nil || peak > limit || !bytes.Equal(proof, first) {
			t.Errorf("%s: the device has exceeded its limit, or has not made the same proof (%v)", name, err)
		}
	}
	if first == nil {
		t.Error("no plan has made a proof")
	}
}

// The first plan has the ordinary key, for which the device lacks the memory. A plan with another key fits.
func TestDeviceMakesTheKeyOfItsPlan(t *testing.T) {
	j := newPlannedJob(t, shapetest.Copy{LogRows: 14, Width: 4, PrepWidth: 128, LogBlowup: 4})
	least := j.plans[0]
	for _, p := range j.plans {
		if !p.Mode.Split && !p.Mode.GPU && p.BytesWith(1) < least.BytesWith(1) {
			least = p
		}
	}
	r := openWithin(t, least.BytesWith(1), 1)
	_, _, err := j.prove(r, j.plans[0])
	if e, ok := errors.AsType[*device.Error](err); !ok || e.Outcome != device.Declined {
		t.Errorf("with the ordinary key: %v, want a device that declines", err)
	}
	if _, _, err := j.prove(r, least); err != nil {
		t.Errorf("with the %s key: %v", least.Key.Name(), err)
	}
}

// A device keeps one key for a circuit, and replaces it only for a plan with another kind.
func TestKeyOfAnotherKindIsReplaced(t *testing.T) {
	j, r := newPlannedJob(t, shapetest.Copy{LogRows: 10, Width: 4, PrepWidth: 64, LogBlowup: 4}), open(t, nil)
	var first []byte
	for i, kind := range []engine.KeyKind{engine.KeyCompact, engine.KeyCompact, engine.KeyDivided, engine.KeyDivided, 0, 0} {
		proof, _, err := j.prove(r, engine.ClusterPlan{Key: kind})
		if first == nil {
			first = proof
		}
		if use := r.Keys(); err != nil || !bytes.Equal(proof, first) || len(use.Held) != 1 || int(use.Misses) != i/2+1 {
			t.Fatalf("proof %d, with key %d: %v, and the device has %+v", i, kind, err, use)
		}
	}
}

func TestFrugalProofEvictsOnlyWhatItNeeds(t *testing.T) {
	j := newPlannedJob(t, shapetest.Copy{LogRows: 13, Width: 160, PrepWidth: 1, LogBlowup: 4})
	limit := engine.LeastBytes(j.plans, 1) + 24<<20
	for _, p := range j.plans {
		if p.Mode == (engine.Mode{}) && p.BytesWith(1) <= limit {
			t.Fatal("the proof fits in normal mode")
		}
	}
	r := openWithin(t, limit, 1)
	other, _ := goldenTask(t, "07-uni-babybear-poseidon2")
	r.keep(t, other)
	if _, peak, err := j.prove(r, j.plans[0]); err != nil || len(r.Keys().Held) != 2 {
		t.Errorf("%v, and the device has %+v at a peak of %d MiB", err, r.Keys(), peak>>20)
	}
}

// plannedJob is a job of a shape, with the plans that a leader has for it.
type plannedJob struct {
	t     *testing.T
	task  *worker.Task
	plans []engine.ClusterPlan
}

func newPlannedJob(t *testing.T, shape shapetest.Copy) *plannedJob {
	s := shape.System(t)
	s.PrepCap = engine.CommitSystem(s, nil, func() {})
	var traces bytes.Buffer
	must(0, definition.WriteTraces(&traces, []matrix.Matrix{shape.Trace()}))
	statement := definition.EncodeStatement(shape.Statement())
	record := must(registered.Estimate(s, statement)).Record()
	return &plannedJob{t, registeredTask(t, s, statement, traces.Bytes()), registered.Plans(s, []int{shape.LogRows}, record)}
}

func openWithin(t *testing.T, limit int64, threads int) *rig {
	if underRaceDetector { // The detector's shadow memory counts against the limit, and no real device has it.
		testenv.SkipToStep(t, "make test")
	}
	return open(t, func(o *Options) {
		o.MemoryBytes, o.Threads = limit, threads
		o.Env = append(o.Env, fmt.Sprint(limitVariable, "=", limit), fmt.Sprint(serveVariable, "=", threads))
	})
}

// prove returns the proof file and the device's peak memory. The device reports only the peak of the proof, so the peak
// while it makes the key is sampled.
func (j *plannedJob) prove(r *rig, p engine.ClusterPlan) (proof []byte, peak int64, err error) {
	task := groupTaskInFile(j.t, j.task, device.Whole, nil) // as a worker passes a large witness
	task.Links = nil
	task.KeyKind = p.Key
	if p.Mode.Split {
		task.Role, task.Cut = device.Coordinates|device.AcceptsHelpers, device.Cut{LogShards: engine.MaxLogShards, Shares: []uint8{1 << engine.MaxLogShards}}
	}
	ended := make(chan *worker.Result)
	go func() {
		result, failure := r.Run(j.t.Context(), task, nil)
		err = failure
		ended <- result
	}()
	for {
		select {
		case result := <-ended:
			if err != nil {
				return nil, peak, err
			}
			return result.ProofFile, max(peak, int64(result.Usage.PeakBytes)), nil
		case <-time.After(5 * time.Millisecond):
			peak = max(peak, r.ResidentBytes())
		}
	}
}
