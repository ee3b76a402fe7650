package fsm

import (
	"fmt"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
)

func downloaded(tenant string, id JobID) *NoteDownloads {
	return &NoteDownloads{Downloads: []Download{{id, tenant}}}
}

// circuitLabOf has an earlier or the present log version, and the circuit 1 of tenant a.
func circuitLabOf(t *testing.T, version uint32) *lab {
	l := labOf(version)
	l.accept(t, &SetCircuitPolicy{CircuitPolicy: CircuitPolicy{Enabled: true}}, putCircuit("a", 1))
	return l
}

func TestCircuitWithAnUnfetchedProofIsNotRemoved(t *testing.T) {
	id := JobIDOf(submitCircuit(0, "a", 1).Spec)
	drop := func() *DropCircuit { return &DropCircuit{Tenant: "a", Fingerprint: circuitID(1)} }
	for _, remedy := range []Command{fetched(0), downloaded("a", id), &DeleteJobs{Tenant: "a", Jobs: []JobID{id}}} {
		l := circuitLabOf(t, FetchesVersion)
		l.accept(t, submitCircuit(0, "a", 1), releaseOf(id), downloaded("b", id))
		l.refuses(t, drop(), fault.CodeCircuitInUse)
		l.accept(t, remedy, drop())
	}
	l := circuitLabOf(t, FetchesVersion-1)
	l.accept(t, submitCircuit(0, "a", 1), releaseOf(id))
	if err := l.s.AdmitDrop(drop()); err == nil || !strings.Contains(err.Message, id.String()[:16]) {
		t.Errorf("the leader of an earlier log version answers %v", err)
	}
	l.accept(t, drop()) // An old log replays unchanged.
}

func TestLimitForgetsFetchedProofsAndThenRefusesJobs(t *testing.T) {
	l := newLab()
	l.configure(t, 3, dayMS)
	l.leaves(t, "a", 0, 1, 2)
	l.refuses(t, submit(3, "a", "3"), fault.CodeStorageQuota)
	l.refuses(t, plan("a", 0, 1).submit(), fault.CodeStorageQuota)
	l.accept(t, submit(1, "b", "shared"), downloaded("a", job(1)))
	l.refuses(t, submit(3, "a", "3"), fault.CodeStorageQuota) // Tenant b still waits for that proof.
	l.accept(t, downloaded("a", job(2)), submit(3, "a", "3"))
	l.refuses(t, submit(4, "a", "4"), fault.CodeStorageQuota) // The live job has taken the place.
	l.accept(t, releaseOf(job(3)))
	l.wantRemembered(t, "beyond the limit", 0, 1, 3)
	l.accept(t, downloaded("b", job(1)))
	l.failed(t, "a", 4)
	l.wantRemembered(t, "after both tenants have fetched", 0, 3, 4)
	if err := CheckInvariants(backupOf(t, l)); err != nil {
		t.Error(err)
	}
}

func TestProofsThatAreWantedAgainOutlastTheLimit(t *testing.T) {
	l := newLab()
	l.configure(t, 2, dayMS)
	l.leaves(t, "a", 0, 1)
	l.accept(t, downloaded("a", job(0)), submit(2, "a", "2"), submit(0, "a", "again"), releaseOf(job(2)))
	l.wantRemembered(t, "with three unfetched proofs", 0, 1, 2)
	l.accept(t, downloaded("a", job(0)), downloaded("a", job(1)), submit(3, "a", "3"))
	l.wantRemembered(t, "after the next admission", 1, 2, 3)
}

func TestOneTenantCannotTakeAllPlaces(t *testing.T) {
	l := newLab()
	l.configure(t, 40, dayMS)
	next := 0
	for _, c := range []struct {
		tenant string
		want   int
	}{{"a", 36}, {"b", 2}, {"c", 1}} {
		count := 0
		for ; l.do(submit(next, c.tenant, fmt.Sprint(next))).Err == nil; next++ {
			l.accept(t, releaseOf(job(next)))
			count++
		}
		if count != c.want {
			t.Errorf("tenant %s gets %d places, want %d", c.tenant, count, c.want)
		}
	}
}

func TestOnlyTheRootOfAnAggregationAwaitsAFetch(t *testing.T) {
	l, p := newLab(), plan("a", 0, 1)
	l.leaves(t, "a", 0, 1)
	l.accept(t, p.submit())
	l.prove(t, p, 0, 1, 2)
	for node, want := range []bool{false, false, true} {
		if got := l.s.jobs[p.job(node)].AwaitsFetch(); got != want {
			t.Errorf("node %d awaits a fetch: %t", node, got)
		}
	}
}
