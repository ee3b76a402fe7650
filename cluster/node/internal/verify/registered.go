package verify

import (
	"context"

	"rpp-node/cluster/fsm"
	"rpp-node/prover/registered"
	"rpp-node/prover/spec"
)

// verifyRegistered is verifyJob for a registered circuit. The tenants take turns, and the turn includes decoding
// the circuit.
func (ver *Verifier) verifyRegistered(ctx context.Context, j *fsm.Job, s *spec.Spec, file []byte) error {
	done, err := ver.RegisteredSlots.Acquire(ctx, s.Tenant)
	if err != nil {
		return err
	}
	defer done()
	var known bool
	if ver.Machine.View(func(state *fsm.State) { _, known = state.CircuitOf(j) }); !known {
		return fsm.NoCircuit(s.Tenant, j.Fingerprint)
	}
	sys, err := ver.Circuits.System(ctx, j.Fingerprint)
	if err != nil {
		return err
	}
	return ver.judge(j, func() error { return registered.Verify(sys, s, file) })
}
