package fsm

import (
	"errors"
	"fmt"
	"slices"
)

// toState builds a State from a decoded snapshot. It refuses records that are out of order or duplicated, and anything
// that checkStructure finds. It does not check signatures, because that takes longer; see CheckForeign.
func (snap *Snapshot) toState() (*State, error) {
	if !snap.isSorted() {
		return nil, errors.New("records are out of order or duplicated")
	}
	s := snap.stateWithPlainRecords()
	if err := s.loadJobs(snap.jobs); err != nil {
		return nil, err
	}
	for _, a := range snap.aggregations {
		if s.aggregations[a.ID] != nil || len(a.Jobs) != len(a.Nodes) {
			return nil, fmt.Errorf("aggregation %s is listed twice, or does not have one job for each node", a.ID)
		}
		s.replaceAggregation(a.ID, a)
	}
	for _, h := range snap.histories {
		s.replaceHistory(h.key(), h)
	}
	if err := s.checkStructure(); err != nil {
		return nil, err
	}
	return s, nil
}

// stateWithPlainRecords returns a State with everything but the jobs, the aggregations and the histories, which must
// also be entered into indexes.
func (snap *Snapshot) stateWithPlainRecords() *State {
	s := New(snap.cluster)
	s.applied, s.nowMS, s.jump, s.config = snap.applied, snap.nowMS, snap.jump, snap.config
	// A State represents log version 1 as 0, because no Finalise command has enabled a later version yet.
	if snap.version > 1 {
		s.version = snap.version
	}
	s.voters, s.totals, s.keyring, s.dualControl = snap.voters, snap.totals, snap.keyring, snap.dualControl
	s.minCircuitVersion, s.recovery, s.clockPeakMS = snap.minCircuitVersion, snap.recovery, snap.clockPeakMS
	for _, k := range snap.keys {
		s.keys[k.VariantID] = append(s.keys[k.VariantID], k)
	}
	addToMap(s.families, snap.families, func(v *Family) string { return v.Name })
	addToMap(s.validators, snap.validators, func(v *Validator) ValidatorID { return v.ID })
	addToMap(s.tokens, snap.tokens, func(v *Token) string { return v.ID })
	addToMap(s.members, snap.members, func(v *Member) NodeID { return v.ID })
	addToMap(s.revoked, snap.revoked, func(v *Revocation) NodeID { return v.ID })
	addToMap(s.quarantine, snap.quarantine, (*Quarantine).key)
	addToMap(s.quarantine, snap.quarantinedWitnesses, (*Quarantine).key)
	addToMap(s.incidents, snap.incidents, func(v *Incident) string { return v.ID })
	for _, c := range snap.circuits {
		s.setCircuit(c)
	}
	addToMap(s.tenantSettings, snap.tenantSettings, func(v *Tenant) string { return v.Name })
	for _, u := range snap.usage {
		s.setUsage(u)
	}
	s.circuitPolicy, s.usageBatch = snap.circuitPolicy, snap.usageBatch
	s.issuer = snap.issuer
	s.outcomes = snap.outcomes
	s.restores = snap.restores
	s.clusterSettings = snap.clusterSettings
	s.overrides = snap.overrides
	return s
}

// loadJobs adds the jobs of a snapshot to s and to its indexes.
func (s *State) loadJobs(jobs []*Job) error {
	s.jobs = make(map[JobID]*Job, len(jobs))
	s.bySubscription = make(map[subscriptionKey]JobID, len(jobs))
	for _, j := range jobs {
		if s.jobs[j.ID] != nil {
			return fmt.Errorf("job %s is listed twice", j.ID)
		}
		s.replaceJob(nil, j)
	}
	// The jobs were added in the order of their acceptance, but finishedJobs must be in the order in which they ended.
	slices.SortFunc(s.finishedJobs.entries, compareEntries)
	return nil
}

func addToMap[K comparable, V any](m map[K]V, list []V, key func(V) K) {
	for _, v := range list {
		m[key(v)] = v
	}
}
