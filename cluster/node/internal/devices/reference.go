package devices

import (
	"context"
	"errors"
	"fmt"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
)

// Reference proves a job on the portable kernels when devices disagree about it. Slots has one
// slot, because each such proof needs the memory of a whole device.
type Reference struct {
	Self    *self.Self
	Machine *fsm.Machine
	Catalog *verify.Catalog
	Slots   *verify.FairQueue
	Policy  self.Policy
	Replica Replica
	// MemoryBytes is the memory of the machine, or 0 if it is unknown.
	MemoryBytes int64

	NewDevice func(ctx context.Context) (worker.Device, error)
}

// referenceShare is the divisor of the machine's memory that the job of a registered circuit may need.
const referenceShare = 4

// admit waits for the slot on behalf of a registered job. A tenant can cause such runs at will, so
// they hold no inputs while they wait, and must be small enough for a voter.
func (ref *Reference) admit(ctx context.Context, j *fsm.Job) (done func(), err error) {
	var circuit fsm.Circuit
	ref.Machine.View(func(s *fsm.State) { circuit, _ = s.CircuitOf(j) })
	if circuit.Pieces != "" || jobspec.IsHeavy(j) {
		return nil, fmt.Errorf("%w: it has %d cells of work, and a definition of %d MiB", leaderstate.ErrTooHeavy, j.Cells, circuit.Bytes()>>20)
	}
	if limit := uint64(ref.MemoryBytes / referenceShare); limit > 0 && j.MemoryBytes > limit {
		return nil, fmt.Errorf("%w: it needs %d MiB, but the limit is %d MiB", errTooLarge, j.MemoryBytes>>20, limit>>20)
	}
	if done, err = ref.Slots.Acquire(ctx, ""); err != nil {
		return nil, err
	}
	live := false
	ref.Machine.View(func(s *fsm.State) {
		current, ok := s.Job(j.ID)
		live = ok && current.IsLive()
	})
	if !live {
		done()
		return nil, errJobEnded
	}
	return done, nil
}

var (
	errJobEnded = errors.New("the job has ended")
	errTooLarge = errors.New("the job is too large for a voter")
)

// run adds the job's inputs to a task, and runs it on a new device.
func (ref *Reference) run(ctx context.Context, j *fsm.Job, task *worker.Task) (*worker.Result, error) {
	kind := jobspec.KindOfJob(&j.Statement)
	if kind.Untrusted {
		done, err := ref.admit(ctx, j)
		if err != nil {
			return nil, err
		}
		defer done()
	}
	s, err := spec.Decode(j.Spec)
	if err != nil {
		return nil, err
	}
	limits := ref.Policy.Config().Devices
	task.Spec = s
	task.TimeLimit = time.Duration(limits.TimeLimit)
	if kind.Untrusted {
		task.TimeLimit = limits.UsualCircuitTime()
	}
	if kind.Witness != jobspec.FromChildren { // the catalog loads the children of a node
		if task.Witness, err = ref.Replica.Witness(ctx, j.WitnessDigest); err != nil {
			return nil, err
		}
	}
	if err := ref.Catalog.Of(j).Load(ctx, task); err != nil {
		return nil, err
	}
	if !kind.Untrusted { // its dispute can outlive the job and the stored witness
		done, err := ref.Slots.Acquire(ctx, "")
		if err != nil {
			return nil, err
		}
		defer done()
	}
	d, err := ref.NewDevice(ctx)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	made, err := d.Run(ctx, task, func(string) {})
	var failed *device.Error
	if errors.As(err, &failed) && failed.Outcome == device.InvalidWitness {
		return nil, fmt.Errorf("%w: %s", leaderstate.ErrInvalidWitness, failed.Reason)
	}
	return made, err
}

// Prove proves a job on a reference device and returns the digest of the proof file.
func (ref *Reference) Prove(ctx context.Context, j *fsm.Job) (fsm.Digest, error) {
	made, err := ref.run(ctx, j, &worker.Task{Role: device.Whole})
	if err != nil {
		return fsm.Digest{}, err
	}
	return fsm.DigestOf(made.ProofFile), nil
}

// Audit proves a job on a reference device with the shards of a group, and returns the journal of that run.
//
// A registered circuit gets a divided key. The journal then has the steps of the key too, whichever keys the members had.
func (ref *Reference) Audit(ctx context.Context, j *fsm.Job, group *internalv1.Crew) (*internalv1.Journal, error) {
	made, err := ref.run(ctx, j, &worker.Task{Role: device.Coordinates, Cut: worker.CutOf(group), KeyKind: engine.KeyDivided})
	if err != nil {
		return nil, err
	}
	return made.Usage.Journal, nil
}
