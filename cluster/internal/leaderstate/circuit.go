package leaderstate

import (
	"rpp-node/cluster/fsm"
	"rpp-node/prover/spec"
)

// overheadCells is added to the work of a registered job, for what every job costs whatever its size.
// Jobs of all sizes share one rate. Without it, a tiny job would make the devices seem slow for all.
const overheadCells = 1 << 17

// rateKey groups the jobs that run at one speed. The jobs of all registered circuits with the same field
// and hash suite are one group, so a new circuit needs no calibration and adds no key.
func rateKey(p *fsm.Statement) string {
	if !p.IsRegistered() {
		return p.VariantID.String()
	}
	sp, err := spec.Decode(p.Spec)
	if err != nil {
		return fsm.RegisteredFamily
	}
	return fsm.RegisteredFamily + "/" + sp.Field + "/" + sp.Hash
}

// work is a job's number of cells for the scheduler.
func work(v fsm.VariantID, cells uint64) uint64 {
	if v.IsRegistered() {
		return cells + overheadCells
	}
	return cells
}

// circuitOf returns the registration of a job's circuit, or the zero value if the job has none.
func (t *Term) circuitOf(j *fsm.Job) (c fsm.Circuit) {
	if j.IsRegistered() {
		t.cfg.State.View(func(s *fsm.State) { c, _ = s.CircuitOf(j) })
	}
	return c
}
