package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// CircuitPolicy is the operator's policy for the circuits that tenants register: whether they are allowed, and the
// floors (minimum levels in bits) of their security. The state machine only stores the floors. The leader enforces
// them, because the analysis of a circuit depends on the software version.
type CircuitPolicy struct {
	Enabled         bool
	ConjecturedBits uint32 // the minimum conjectured security of a job
	ProvenBits      uint32 // the minimum proven security of a job; 0 means no minimum
}

func (p *CircuitPolicy) serialize(w *wire.Coder) {
	w.Bool(&p.Enabled, "enabled")
	w.U32(&p.ConjecturedBits, "conjectured bits")
	w.U32(&p.ProvenBits, "proven bits")
}

func (p CircuitPolicy) check() *fault.Error {
	if max(p.ConjecturedBits, p.ProvenBits) > MaxFloorBits {
		return fault.New(fault.CodeField, "floor: must be at most %d bits", MaxFloorBits)
	}
	return nil
}

// storedCircuitPolicy is the policy in the state. It is zero until an operator sets a policy.
type storedCircuitPolicy struct {
	isSet bool
	CircuitPolicy
}

func (p *storedCircuitPolicy) serialize(w *wire.Coder) {
	w.Bool(&p.isSet, "policy is set")
	if p.isSet {
		p.CircuitPolicy.serialize(w)
	}
}

// CircuitPolicy returns the policy. By default, registered circuits are disabled, and the floor is
// 80 conjectured bits.
func (s *State) CircuitPolicy() CircuitPolicy {
	if !s.circuitPolicy.isSet {
		return CircuitPolicy{ConjecturedBits: defaultFloorBits}
	}
	return s.circuitPolicy.CircuitPolicy
}

// CheckCircuitsEnabled returns an error unless tenants may register circuits and submit jobs for them.
func (s *State) CheckCircuitsEnabled() *fault.Error {
	if v := s.LogVersion(); v < CircuitsVersion {
		return fault.New(fault.CodeNotFinalised, "the cluster uses log version %d, but registered circuits require version %d", v, CircuitsVersion)
	}
	if !s.circuitPolicy.Enabled {
		return fault.New(fault.CodeCircuitsOff, "registered circuits are disabled in this cluster")
	}
	return nil
}

// SetCircuitPolicy replaces the policy. Disabling refuses new registrations and new jobs. It keeps
// the registrations, and lets accepted jobs finish.
type SetCircuitPolicy struct {
	Header
	CircuitPolicy
}

func (*SetCircuitPolicy) kind() kind { return kindSetCircuitPolicy }

func (c *SetCircuitPolicy) serialize(w *wire.Coder) { c.CircuitPolicy.serialize(w) }

func (c *SetCircuitPolicy) apply(t *transition) *fault.Error {
	if err := c.check(); err != nil {
		return err
	}
	if next := (storedCircuitPolicy{true, c.CircuitPolicy}); t.circuitPolicy != next {
		t.circuitPolicy = next
		t.emit(Event{Kind: ConfigurationChanged})
	}
	return nil
}
