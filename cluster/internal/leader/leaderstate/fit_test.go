package leaderstate

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/registered"
	"rpp-node/prover/usercircuit/shapetest"
	"rpp-node/prover/usercircuit/shapetest/plantest"
)

// workerOverheadBytes is the most that a worker needs beyond 'prove' and the witness. docs/internals/scheduling.md states it.
const workerOverheadBytes = 64 << 20

// A key with more preprocessed values would take minutes, so only the leader and the worker check such a case.
const maxTestedValuesBytes = 1 << 30

// Each device has only the least memory of 'prove', the witness and the overhead. The job passes the leader's admission,
// the worker's check of the grant, and the device's own checks of the key and of the proof.
func TestWorkerFitsWhateverProveFits(t *testing.T) {
	testenv.Long(t)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	var most int64
	keys := map[string]int{}
	for _, c := range append(plantest.Cases(t), extremeCases(t)...) {
		j := newFitJob(t, c)
		local := c.Plans(engine.AnyKey).Smallest().Footprint.Peak + j.job.WitnessBytes
		memory := local + workerOverheadBytes
		state := j.worker(memory)
		g, err := j.submit(state.OpenSession().Hello.GetHello())
		if err == nil {
			err = j.begin(state, g, memory)
		}
		if err != nil {
			t.Errorf("%+v, %d threads, %d MiB: %v", c.Copy, c.Workers, memory>>20, err)
			continue
		}
		keys[engine.KeyKind(g.Plan.Key).Name()]++
		most = max(most, engine.LeastBytes(j.plans, c.Workers)-local)
	}
	t.Logf("a worker needs at most %d MiB beyond 'prove' and the witness; the keys are %v", most>>20, keys)
}

// extremeCases are dominated by their preprocessed columns, or by the registers of many threads.
func extremeCases(t *testing.T) []plantest.Case {
	cases := []plantest.Case{
		{Copy: shapetest.Copy{LogRows: 18, Width: 4, PrepWidth: 72, LogBlowup: 1}, Workers: 2},
		{Copy: shapetest.Copy{LogRows: 18, Width: 4, PrepWidth: 60, LogBlowup: 1}, Workers: 2},
		{Copy: shapetest.Copy{LogRows: 10, Width: 16_000, LogBlowup: 1}, Workers: engine.PlannedWorkers},
		{Copy: shapetest.Copy{LogRows: 10, Width: 8000, PrepWidth: 8000, LogBlowup: 1}, Workers: engine.PlannedWorkers},
		{Copy: shapetest.Copy{LogRows: 20, Width: 4, PrepWidth: 300, LogBlowup: 1}, Workers: 2},
	}
	for i := range cases {
		cases[i].Sys = cases[i].Body(t)
	}
	return cases
}

// A device that declined the plan for which it has exactly the memory would be granted that plan again and again.
func TestDeviceFollowsEachPlanInExactlyItsMemory(t *testing.T) {
	testenv.Long(t)
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for _, c := range []plantest.Case{
		{Copy: shapetest.Copy{LogRows: 13, Width: 200, PrepWidth: 40, LogBlowup: 4}, Workers: 1},
		{Copy: shapetest.Copy{LogRows: 14, Width: 70, PrepWidth: 33, LogBlowup: 2, Hides: true}, Workers: 5},
		{Copy: shapetest.Copy{LogRows: 10, Width: 1500, PrepWidth: 700, LogBlowup: 1}, Workers: engine.PlannedWorkers},
	} {
		c.Sys = c.Body(t)
		for _, p := range newFitJob(t, c).plans {
			if p.Mode.Split || p.Mode.GPU {
				continue
			}
			c.Sys = c.Body(t) // The previous plan has put values into the system.
			j, memory := newFitJob(t, c), p.BytesWith(c.Workers)
			state := j.worker(memory)
			g, err := j.submit(state.OpenSession().Hello.GetHello())
			if err == nil {
				err = j.begin(state, g, memory)
			}
			if err != nil {
				t.Errorf("%+v, %s key, %v mode, %d MiB: %v", c.Copy, p.Key.Name(), p.Mode.Bits(), memory>>20, err)
			}
		}
	}
}

// fitJob is a stored job of a case. All its values and cells are zero.
type fitJob struct {
	plantest.Case
	t             *testing.T
	statementFile []byte
	job           registered.Job
	spec          *spec.Spec
	plans         []engine.ClusterPlan
}

func newFitJob(t *testing.T, c plantest.Case) *fitJob {
	j := &fitJob{Case: c, t: t, statementFile: definition.EncodeStatement(c.Statement())}
	if c.Sys.HasPreprocessed() {
		c.Sys.PrepCap = make([]merkle.Digest, 1) // No plan depends on the commitment.
	}
	j.prepare([32]byte{1})
	j.plans = registered.Plans(c.Sys, j.spec.LogHeights, j.job.Record())
	return j
}

func (j *fitJob) prepare(witnessDigest [32]byte) {
	var err error
	j.spec, j.job, err = registered.PrepareStored(j.Sys, "t", j.statementFile, witnessDigest)
	if err != nil {
		j.t.Fatalf("%+v: %v", j.Copy, err)
	}
}

func (j *fitJob) worker(memory int64) *workerstate.State {
	state, err := workerstate.New(workerstate.Config{
		CommandVersion: fsm.CommandVersion, Log: slog.New(slog.DiscardHandler), Now: time.Now,
		Devices: []workerstate.Info{{Name: "a/0", Kind: "cpu", Threads: j.Workers, MemoryBytes: memory}},
	})
	if err != nil {
		j.t.Fatal(err)
	}
	return state
}

// submit takes the job through a new leader with one worker, in the steps of leader.Leader.Submit.
func (j *fitJob) submit(h *internalv1.Hello) (*internalv1.Grant, error) {
	r := newRig(j.t)
	for _, v := range r.voters {
		r.commit(&fsm.AnnounceVersion{NodeID: v, CommandVersion: fsm.CommandVersion})
	}
	r.commit(&fsm.Finalise{Version: fsm.CommandVersion})
	r.commit(&fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}})
	r.commit(&fsm.PutCircuit{Tenant: "t", CircuitBlobs: fsm.CircuitBlobs{Fingerprint: j.spec.Fingerprint, BodyBytes: 10, Shards: 1}})
	session := r.open("a", "a", h)

	c := submission("t", "job")
	c.VariantID = fsm.VariantID{Family: j.spec.Family, Variant: j.spec.Variant, Profile: j.spec.Profile, Hash: j.spec.Hash}
	c.Spec, c.Fingerprint, c.WitnessDigest, c.WitnessBytes = j.spec.Encode(), j.spec.Fingerprint, j.spec.Witness, uint64(j.job.WitnessBytes)
	c.Cells, c.MemoryBytes, c.SplitProfile = j.job.Cost.Cells, uint64(j.job.Cost.PeakBytes), jobplan.SplitProfileOf(j.job.Split)
	r.CachePlans(c, jobplan.SchedulerPlans(j.plans))
	r.FitMemory(c, uint64(j.job.FrugalBytes))
	if err := r.Admit(c, false); err != nil {
		return nil, err
	}
	r.commit(c)
	return r.granted(session), nil
}

// begin gives the grant to the worker, has a device make the key, and stops the proof once the device has admitted it.
func (j *fitJob) begin(state *workerstate.State, g *internalv1.Grant, memory int64) error {
	part, err := accept(state, g)
	if err != nil {
		return err
	}
	if definition.ValuesBytes(j.Sys) > maxTestedValuesBytes {
		return nil
	}
	cpu, values := device.NewCPU(j.Workers), make([]byte, definition.ValuesBytes(j.Sys))
	if checksAtOnce := len(values) > 0 && !part.KeyKind().ReadsInPlace(); checksAtOnce {
		j.Sys.PrepCap = nil
		err = errors.Join(definition.ReadValues(bytes.NewReader(values), int64(len(values)), j.Sys), registered.CommitValues(j.Sys, cpu, 0))
	}
	if err != nil {
		return err
	}
	checkMemory := func(need int64) error { return engine.CheckMemory(need, memory) }
	key, err := registered.Load(definition.EncodeBody(j.Sys), engine.KeyValues{Bytes: values}, part.KeyKind(), cpu, checkMemory, nil)
	if err != nil {
		return fmt.Errorf("the device refuses the key of %v: %w", g.Plan, err)
	}
	defer key.Release()

	errAdmitted := errors.New("the attempt was admitted")
	var stop error
	options := engine.Options{
		Device: cpu, MemoryLimit: memory, KeepMemory: true, Begin: func(stark.Stage) { stop = errAdmitted }, Stop: func() error { return stop },
	}
	witness := j.witness()
	if witness.Handover != nil {
		defer witness.Handover.Release()
	}
	if _, err := key.Make(j.spec, witness, options); !errors.Is(err, errAdmitted) {
		return fmt.Errorf("the device refuses the proof with %v: %w", g.Plan, err)
	}
	return nil
}

// accept returns the part that the worker makes of a grant.
func accept(state *workerstate.State, g *internalv1.Grant) (*workerstate.Part, error) {
	welcome := &internalv1.LeaderMessage_Welcome{Welcome: &internalv1.Welcome{HeartbeatMs: 1000, LeaseMs: 10_000}}
	err := errors.Join(
		state.Welcome(state.OpenSession(), &internalv1.LeaderMessage{Of: welcome}),
		state.Receive(state.Parse(&internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Grant{Grant: g}})),
	)
	if err != nil || len(state.Parts()) != 1 {
		return nil, errors.Join(err, fmt.Errorf("the worker declines the grant: %v", state.Effects()))
	}
	return state.Parts()[0], nil
}

// witness returns the witness as a worker passes it to its device, and prepares the spec for it.
func (j *fitJob) witness() registered.Witness {
	var traces bytes.Buffer
	if err := definition.WriteTraces(&traces, []matrix.Matrix{matrix.New(1<<j.LogRows, j.Width)}); err != nil {
		j.t.Fatal(err)
	}
	pieces, err := registered.WitnessPieces(j.Sys, j.statementFile, traces.Bytes(), shapetest.Seed(0))
	if err != nil {
		j.t.Fatal(err)
	}
	witness := bytes.Join(pieces, nil)
	j.prepare(blake3.Sum256(witness))
	if len(witness) <= registered.MaxInlineBytes {
		return registered.Witness{Bytes: witness, Checked: true}
	}
	return registered.Witness{Handover: handover.New(witness, heapFile{})}
}

// heapFile stands in for the memory file of a large witness.
type heapFile struct{}

func (heapFile) Claim() error    { return nil }
func (heapFile) Free(_, _ int64) {}
func (heapFile) Settle()         {}
func (heapFile) FreesLate() bool { return false }
