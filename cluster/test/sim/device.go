package sim

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker/device"
	proofspec "rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/scheduler"
)

// kind is what a job does to a device.
type kind uint8

const (
	good    kind = iota
	invalid      // its witness breaks a constraint
	crashes      // its kernel dies
	greedy       // it overruns memory
	hangs        // it never ends
)

// spec is a job that clients may ask for.
type spec struct {
	id            fsm.JobID
	kind          kind
	statement     fsm.Statement
	demand        fsm.Demand
	workersMax    uint8 // that its tenant lets share it; zero for no limit
	witness       []byte
	witnessDigest fsm.Digest
	circuit       *circuit      // nil for a built-in family
	children      []*spec       // of a node
	unliftable    bool          // a node refuses its proof, although the voters accept it
	starts        int           // how often a device has begun the whole proof
	proofs, kills int           // how often a device has finished it, and was pre-empted
	killed        time.Duration // the progress that pre-emption has discarded
	longest       time.Duration // the most that an attempt was predicted to take, or has run before it was pre-empted
	ended         bool          // it has ended, or was quarantined or frozen, at some time
	tenant        string        // in a mixed run
	// asked is when it was submitted in a mixed run. started and released are zero until that has happened.
	asked, started, released time.Duration

	frugal     bool      // no device has the memory for normal mode
	forgers    []*worker // whose devices have made a false proof of it
	mishaps    int       // how many of its parts have ended by a fault, other than one of the links between workers
	distrusted bool      // a proof of it was invalid, so it may be proved whole
	witnesses  []*worker // of its latest group
	// corruptingWorkers has, by coordinator, the worker that has corrupted its latest group.
	// exposed lists the workers whose failed check was reported to a leader.
	corruptingWorkers map[scheduler.DeviceID]scheduler.WorkerID
	exposed           []scheduler.WorkerID

	seemsAliveUntil time.Duration // The leader cannot know before this time that an attempt has crashed.
}

// countMishap counts the error of one of the job's parts, unless it follows from the loss of other parts.
func (s *spec) countMishap(err error) {
	var e *device.Error
	if err != nil && !errors.Is(err, context.Canceled) && !(errors.As(err, &e) && (e.Outcome == device.Orphaned || e.Outcome == device.Declined)) {
		s.mishaps++
	}
}

const family = "pruning"

// newSpec makes a spec; those of one witness number share the witness.
func newSpec(name string, k kind, witness byte, class uint8, cells, memory uint64) *spec {
	s := &spec{kind: k, witness: []byte{'w', byte(k), witness}}
	s.witnessDigest = blake3.Sum256(s.witness)
	s.statement = fsm.Statement{
		VariantID:   fsm.VariantID{Family: family, Variant: "block-512", Profile: "production", Hash: "poseidon2"},
		Fingerprint: fsm.Digest{1}, WitnessDigest: s.witnessDigest, WitnessBytes: uint64(len(s.witness)),
	}
	v := s.statement.VariantID
	s.statement.Spec = (&proofspec.Spec{
		Family: v.Family, Variant: v.Variant, Profile: v.Profile, Hash: v.Hash, Field: field.KoalaBear.Name(),
		ChainID: hashOf([]byte(name)), Fingerprint: s.statement.Fingerprint, Witness: s.witnessDigest,
	}).Encode()
	s.id = fsm.JobIDOf(s.statement.Spec)
	s.demand = fsm.Demand{Class: class, Cells: cells, MemoryBytes: memory}
	return s
}

// proofOf is the only proof of a job.
func proofOf(id fsm.JobID) []byte { return append([]byte("proof"), id[:]...) }

// deviceFaults are the shares of attempts that go wrong in each way.
type deviceFaults struct {
	unavailable, crash, memory, hang float64
	flip                             float64 // a bit of the proof
	wrong                            float64 // makes a result that its own worker finds wrong
	invalid                          float64 // calls a good witness invalid
	lie                              float64 // names another digest than the proof's
	mute                             bool    // never ends anything, nor says so
}

func (w *world) cost(s *proofspec.Spec, _ int) (engine.Cost, error) {
	d := w.spec(fsm.JobID(s.ID())).demand
	return engine.Cost{Cells: d.Cells, PeakBytes: int64(d.MemoryBytes)}, nil
}

// ending is what a device makes of a part, and how long it takes.
type ending struct {
	took   time.Duration
	result *workerstate.Result
	err    error
}

func failing(took time.Duration, o device.Outcome) ending {
	return ending{took: took, err: &device.Error{Outcome: o}}
}

// wholeTime draws how long the part's device needs for the whole proof, when nothing slows it.
func (w *worker) wholeTime(p *workerstate.Part) time.Duration {
	seconds := float64(w.w.spec(p.Job).demand.Cells) / w.slots[p.Device.Index].rate
	return time.Duration(seconds * math.Exp(w.w.rng.NormFloat64()*w.w.noise) * float64(time.Second))
}

// compute draws what comes of a whole proof.
func (w *worker) compute(p *workerstate.Part, whole time.Duration) ending {
	world, s := w.w, w.slots[p.Device.Index]
	sp, took := world.spec(p.Job), time.Duration(float64(whole)*s.slow)
	some := world.upTo(took)
	fails := func(share float64) bool { return share > 0 && world.chance(share) }
	switch f := &s.faults; {
	case f.mute:
		return failing(24*time.Hour, device.TimeLimit)
	case fails(f.unavailable):
		return failing(time.Millisecond, device.Unavailable)
	case sp.kind == crashes, fails(f.crash):
		world.hit(faultCrashedDevice)
		return failing(some, device.Crashed)
	case sp.kind == greedy, fails(f.memory):
		world.hit(faultMemory)
		return failing(some, device.OutOfMemory)
	case sp.kind == hangs, fails(f.hang):
		world.hit(faultHang)
		return failing(p.TimeLimit, device.TimeLimit)
	case took > p.TimeLimit && p.Group == nil:
		return failing(p.TimeLimit, device.TimeLimit)
	case fails(f.wrong):
		world.hit(faultWrongResult)
		return ending{took: some, err: &device.Error{Outcome: device.Unavailable, Code: fault.CodeWrongResult}}
	case fails(f.invalid):
		world.hit(faultCallsInvalid)
		return failing(some, device.InvalidWitness)
	case sp.kind == invalid:
		return failing(some, device.InvalidWitness)
	}
	file := proofOf(p.Job)
	switch {
	case w.build == otherBuild:
		world.hit(faultOtherBuild)
		file = append(file, w.build...)
	case fails(s.faults.flip):
		world.hit(faultWrongProof)
		file[world.rng.IntN(len(file))] ^= 1 << world.rng.IntN(8)
	}
	if !slices.Equal(file, proofOf(p.Job)) && !slices.Contains(sp.forgers, w) {
		sp.forgers = append(sp.forgers, w)
	}
	return ending{took: took, result: &workerstate.Result{ProofFile: file, Usage: device.Usage{Wall: took, Cells: sp.demand.Cells}}}
}
