package verify

import (
	"context"
	"sync"
	"sync/atomic"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/worker"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
)

// Catalog knows the circuits of all jobs. It is safe for concurrent use.
type Catalog struct {
	Machine *fsm.Machine // nil on a worker
	Keys    *keys.Cache
	Floor   func() float64 // the fewest proven bits that a job of a built-in family or an aggregate may have
	Systems Systems
	Replica Replica
	// Slots limits the concurrent verifications of built-in families and of aggregates. RegisteredSlots is a
	// separate limit for registered circuits, so they cannot make a built-in family wait.
	Slots, RegisteredSlots *FairQueue

	// Derived has the verifying keys of submitted files and of jobs of earlier epochs.
	Derived derive.Keeper

	security sync.Map // from the fsm.VariantID of a built-in family to func() Security
	flaws    flawCache
	builtIn  jobplan.BuiltInPlanner
	verifier atomic.Pointer[floorVerifier]
}

// floorVerifier is kept until the floor changes, because it caches the analysis of each key.
type floorVerifier struct {
	*family.Verifier
	floor float64
}

// proofs returns the verifier of the built-in families.
func (c *Catalog) proofs() *family.Verifier {
	floor, v := c.Floor(), c.verifier.Load()
	if v == nil || v.floor != floor {
		v = &floorVerifier{family.NewVerifier(floor), floor}
		c.verifier.Store(v)
	}
	return v.Verifier
}

// Security is the security of a proof in bits. It is zero if it is unknown.
type Security struct {
	Proven, Conjectured float64
	Warning             string // why a job of a registered circuit has no proven bits
}

// Circuit is the circuit of one job.
type Circuit interface {
	// Owner returns the tenant that has registered the circuit. It is empty for a built-in family.
	Owner() string
	// Security returns the security of the job's proof.
	Security(ctx context.Context) Security
	// Verifier waits for a slot, and returns the function that verifies a proof file against the job's spec. That
	// function returns a *engine.Rejection for a false proof. The caller frees the slot with done.
	Verifier(ctx context.Context, s *spec.Spec) (verify func(file []byte) error, done func(), err error)
	// Load gives a task of the job what a device needs to prove the circuit.
	Load(ctx context.Context, t *worker.Task) error
}

// Of returns the circuit of a job. It loads nothing.
func (c *Catalog) Of(j *fsm.Job) Circuit {
	switch kind := jobspec.KindOfJob(&j.Statement); {
	case kind.Key == jobspec.RegisteredKey:
		return registration{c, j}
	case kind.Recursive:
		return aggregateNode{c, j}
	}
	return builtIn{c, j}
}
