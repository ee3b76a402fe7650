package jobs

import (
	"sync"

	"rpp-node/cluster/fsm"
	"rpp-node/prover/circuit"
	"rpp-node/prover/key"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/soundness"
)

// security is the security of a proof in bits. It is zero if it is unknown.
type security struct{ proven, conjectured float64 }

// securityCache remembers the security of the variants of built-in families, which are few.
type securityCache struct {
	known sync.Map // from fsm.VariantID to func() security
}

// of returns the security of a job's proof. The leader has recorded it for a registered circuit, because such a job
// may outlive its circuit.
func (c *securityCache) of(j *fsm.Job) security {
	if j.IsRegistered() {
		return security{j.ProvenBits, j.ConjecturedBits}
	}
	id := j.VariantID
	result, ok := c.known.Load(id)
	if !ok {
		result, _ = c.known.LoadOrStore(id, sync.OnceValue(func() security { return analyse(id) }))
	}
	return result.(func() security)()
}

// analyse returns the lowest security that a proof of a variant can have, at any of the variant's heights.
func analyse(id fsm.VariantID) (lowest security) {
	family, err := circuit.ByName(id.Family)
	if err != nil {
		return security{}
	}
	variant, err := family.ByKeyName(id.Variant)
	if err != nil {
		return security{}
	}
	profile, err := soundness.ProfileByName(id.Profile)
	hash, ok := merkle.KindByName(id.Hash)
	if err != nil || !ok {
		return security{}
	}
	sys, err := derive.Check(variant, profile, hash)
	if err != nil {
		return security{}
	}
	for i, heights := range variant.Heights {
		r, err := key.Analyse(sys, heights)
		if err != nil {
			return security{}
		}
		s := security{r.Proven().Bits(), r.Conjectured.Bits()}
		if i == 0 {
			lowest = s
		}
		lowest = security{min(lowest.proven, s.proven), min(lowest.conjectured, s.conjectured)}
	}
	return lowest
}
