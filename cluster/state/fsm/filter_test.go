package fsm

import (
	"slices"
	"testing"
)

func TestTenantFindsOnlyItsOwnJobsAndKeys(t *testing.T) {
	l := circuitLab()
	l.accept(t, putCircuit("a", 1), submit(0, "a", "Apple"), submit(1, "b", "berry"), submit(2, "a", "shared"), submit(2, "b", "secret"))
	l.accept(t, cancel("a", "shared"), submitCircuit(3, "a", 1), releaseOf(job(0)))
	acceptedMS := func(i int) int64 { return l.s.jobs[job(i)].AcceptedMS }
	for _, c := range []struct {
		Filter
		want []int
	}{
		{Filter{}, []int{3, 2, 1, 0}},
		{Filter{Tenant: "a"}, []int{3, 2, 0}},
		{Filter{Tenant: "b"}, []int{2, 1}},
		{Filter{Tenant: "c"}, nil},
		{Filter{Search: "secret"}, []int{2}},
		{Filter{Tenant: "b", Search: "secret"}, []int{2}},
		{Filter{Tenant: "a", Search: "secret"}, nil},
		{Filter{Tenant: "a", Search: "appl"}, []int{0}},
		{Filter{Tenant: "b", Search: job(1).String()[:9]}, []int{1}},
		{Filter{Tenant: "a", Search: job(1).String()[:9]}, nil},
		{Filter{Tenant: "a", State: Cancelled}, []int{2}},
		{Filter{Tenant: "a", State: Accepted}, []int{3}},
		{Filter{Tenant: "b", State: Accepted}, []int{2, 1}},
		{Filter{Circuit: circuitID(1)}, []int{3}}, // The other jobs have the same fingerprint.
		{Filter{Tenant: "b", Circuit: circuitID(1)}, nil},
		{Filter{Family: "pruning", SinceMS: acceptedMS(1)}, []int{2, 1}},
		{Filter{UntilMS: acceptedMS(1)}, []int{0}},
		{Filter{Ended: true}, []int{0}},
	} {
		got, _ := l.s.Jobs(c.Filter, 0, 0)
		if !slices.EqualFunc(got, c.want, func(j *Job, i int) bool { return j.ID == job(i) }) {
			t.Errorf("%+v finds %d jobs, want %v", c.Filter, len(got), c.want)
		}
	}
	for i, want := range []bool{true, false, true, true, false} {
		if l.s.HasJobOf("a", job(i)) != want {
			t.Errorf("job %d belongs to the tenant: want %t", i, want)
		}
	}
}

func TestTenantSeesNoProofOfAJobThatItHasCancelled(t *testing.T) {
	l := newLab()
	l.accept(t, submit(0, "a", "k"), submit(0, "b", "k"), cancel("a", "k"))
	cancelledMS := l.nowMS
	l.accept(t, cancel("a", "k"), releaseOf(job(0)))
	j := l.s.jobs[job(0)]
	if seen := j.ViewFor("a"); seen.State != Cancelled || seen.Release != nil || seen.FinishedMS != cancelledMS {
		t.Errorf("the tenant sees %+v", seen)
	}
	if j.ViewFor("b").Release == nil || j.ViewFor("").Release == nil {
		t.Error("the other tenant or an operator sees no proof")
	}
}

func TestListsOfATenantHaveOnlyItsOwnRecords(t *testing.T) {
	l := circuitLab()
	for i, tenant := range []string{"ab", "a"} {
		l.leaves(t, tenant, i)
		l.accept(t, putCircuit(tenant, 1))
		p := planFor(tenant, "history", JobID{}, i)
		l.accept(t, p.submit())
		l.prove(t, p, 0)
	}
	for tenant, want := range map[string][]string{"": {"a", "ab"}, "a": {"a"}, "b": nil} {
		for list, equal := range map[string]bool{
			"circuits":     slices.EqualFunc(l.s.Circuits(tenant), want, func(c Circuit, name string) bool { return c.Tenant == name }),
			"usage":        slices.EqualFunc(l.s.Usage(tenant), want, func(u Usage, name string) bool { return u.Tenant == name }),
			"histories":    slices.EqualFunc(l.s.Histories(tenant), want, func(h History, name string) bool { return h.Tenant == name }),
			"aggregations": len(l.s.Aggregations(tenant)) == len(want),
		} {
			if !equal {
				t.Errorf("the %s of tenant %q are not those of %q", list, tenant, want)
			}
		}
	}
}
