package fsm

import (
	"errors"
	"fmt"
	"slices"
)

// toState builds a State from a decoded snapshot. It refuses a snapshot that no log can produce: records
// that are out of order or duplicated, and anything that CheckInvariants would find. It does not check
// signatures, because that takes longer; see Machine.Restore.
func (f *Frozen) toState() (*State, error) {
	if !f.isSorted() {
		return nil, errors.New("records are out of order or duplicated")
	}
	s := New(f.cluster)
	s.applied, s.nowMS, s.jump, s.config = f.applied, f.nowMS, f.jump, f.config
	if f.version > 1 {
		s.version = f.version
	}
	s.voters, s.totals, s.keyring, s.control = f.voters, f.totals, f.keyring, f.control
	s.minCircuitVersion, s.recovery, s.peakMS = f.minCircuitVersion, f.recovery, f.peakMS
	for _, k := range f.keys {
		s.keys[k.VariantID] = append(s.keys[k.VariantID], k)
	}
	collect(s.families, f.families, func(v *Family) string { return v.Name })
	collect(s.validators, f.validators, func(v *Validator) ValidatorID { return v.ID })
	collect(s.tokens, f.tokens, func(v *Token) string { return v.ID })
	collect(s.members, f.members, func(v *Member) NodeID { return v.ID })
	collect(s.revoked, f.revoked, func(v *Revocation) NodeID { return v.ID })
	collect(s.quarantine, f.quarantine, (*Quarantine).key)
	collect(s.quarantine, f.witnesses, (*Quarantine).key)
	collect(s.incidents, f.incidents, func(v *Incident) string { return v.ID })
	collect(s.circuits, f.circuits, (*Circuit).key)
	collect(s.settings, f.settings, func(v *Tenant) string { return v.Name })
	collect(s.usage, f.usage, (*Usage).key)
	s.policy, s.usageBatch = f.policy, f.usageBatch
	s.issuer = f.issuer
	s.outcomes = f.outcomes
	s.restores = f.restores
	s.clusterSettings = f.clusterSettings
	s.overrides = f.overrides
	for _, j := range f.jobs {
		if s.jobs[j.ID] != nil {
			return nil, fmt.Errorf("job %s is listed twice", j.ID)
		}
		s.replaceJob(nil, j)
	}
	slices.SortFunc(s.finishedJobs.entries, compareEntries)
	for _, a := range f.aggregations {
		if s.aggregations[a.ID] != nil || len(a.Jobs) != len(a.Nodes) {
			return nil, fmt.Errorf("aggregation %s is listed twice, or does not have one job for each node", a.ID)
		}
		s.replaceAggregation(a.ID, a)
	}
	for _, h := range f.histories {
		s.replaceHistory(h.key(), h)
	}
	if err := s.checkStructure(); err != nil {
		return nil, err
	}
	return s, nil
}

func collect[K comparable, V any](m map[K]V, list []V, key func(V) K) {
	for _, v := range list {
		m[key(v)] = v
	}
}
