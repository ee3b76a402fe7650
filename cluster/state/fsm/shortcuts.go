package fsm

import (
	"errors"
	"maps"
)

// checkShortcuts compares the fields that save scans with the records that they summarise.
func (s *State) checkShortcuts() error {
	fresh := New(s.cluster)
	for _, c := range s.circuits {
		fresh.setCircuit(c)
	}
	for _, u := range s.usage {
		fresh.setUsage(u)
	}
	for _, d := range s.discarded {
		addCount(fresh.discardedCounts, d.tenant, 1)
	}
	switch {
	case !maps.EqualFunc(fresh.circuitsByTenant, s.circuitsByTenant, maps.Equal):
		return errors.New("index: circuits of tenants")
	case !maps.Equal(fresh.usageTotals, s.usageTotals):
		return errors.New("index: usage of tenants")
	case !maps.Equal(fresh.discardedCounts, s.discardedCounts):
		return errors.New("index: discarded jobs")
	case s.recordSum != nil && s.recordSum.version == s.LogVersion() && s.recordSum.total() != newRecordSum(s).total():
		return errors.New("index: checksum")
	}
	for _, ms := range s.deadlines {
		if ms < s.noDeadlineBeforeMS {
			return errors.New("index: earliest deadline")
		}
	}
	for j := range s.finishedJobs.jobs() {
		if j.FinishIndex < s.unfetchedBefore && !j.AwaitsFetch() {
			return errors.New("index: oldest unfetched proofs")
		}
	}
	return nil
}
