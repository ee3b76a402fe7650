package verify

import (
	"context"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker"
	"rpp-node/prover/definition/spec"
)

// registration is the circuit of a job that a tenant has registered.
type registration struct {
	catalog *Catalog
	job     *fsm.Job
}

func (r registration) Owner() string { return r.job.Owner() }

// Security returns the bits that the leader has recorded, unless the circuit has a flaw. A leader of an earlier
// release may have overlooked the flaw. The record stays as it is, because all voters must have the same state.
func (r registration) Security(ctx context.Context) Security {
	s := Security{Proven: r.job.ProvenBits, Conjectured: r.job.ConjecturedBits}
	if sp, err := spec.Decode(r.job.Spec); err == nil {
		s.Warning = r.catalog.flaws.warning(ctx, r.catalog.Systems, r.job, sp)
	}
	switch {
	case s.Warning != "":
		s.Proven = 0
	case s.Proven == 0 && s.Conjectured > 0:
		s.Warning = "No bits are proven at these table heights, and the conjectured bits may not hold. 'rpp-node circuits inspect' shows the details."
	}
	return s
}

// Verifier lets the tenants take turns. A turn includes decoding the circuit.
func (r registration) Verifier(ctx context.Context, s *spec.Spec) (_ func([]byte) error, _ func(), err error) {
	done, err := r.catalog.RegisteredSlots.Acquire(ctx, r.Owner())
	if err != nil {
		return nil, nil, err
	}
	defer func() {
		if err != nil {
			done()
		}
	}()
	if _, err := r.record(); err != nil {
		return nil, nil, err
	}
	sys, err := r.catalog.Systems.System(ctx, r.job.Fingerprint)
	return func(file []byte) error { return sys.Verify(s, file) }, done, err
}

func (r registration) Load(ctx context.Context, t *worker.Task) error {
	c, err := r.record()
	if err != nil {
		return err
	}
	if t.Key, err = r.catalog.Replica.CircuitBlob(ctx, c.Fingerprint); err != nil || c.ValuesBytes == 0 {
		return err
	}
	t.ValuesDigest = c.ValuesDigest
	t.Values, err = r.catalog.Replica.CircuitBlob(ctx, c.ValuesDigest)
	return err
}

// record returns the registration in the replicated state.
func (r registration) record() (c fsm.Circuit, err error) {
	var found bool
	if r.catalog.Machine.View(func(s *fsm.State) { c, found = s.CircuitOf(r.job) }); !found {
		return c, fsm.NoCircuitError(r.Owner(), r.job.Fingerprint)
	}
	return c, nil
}
