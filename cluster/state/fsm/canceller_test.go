package fsm

import (
	"strings"
	"testing"
)

func TestCancellerIsRecordedOnlyFromItsLogVersion(t *testing.T) {
	for version, want := range map[uint32]string{FetchesVersion - 1: "", FetchesVersion: "operator test"} {
		for _, c := range []Command{cancel("a", "k"), &CancelTenantJobs{Tenant: "a"}} {
			l := labOf(version)
			l.accept(t, submit(0, "a", "k"), submit(0, "b", "k"), c)
			// A voter that has restarted from a snapshot must agree with one that has applied the command.
			for _, s := range []*State{l.s, backupOf(t, l)} {
				j := s.jobs[job(0)]
				if own, other := j.CancelledBy("a"), j.CancelledBy("b"); own != want || other != "" {
					t.Errorf("%T in version %d: the tenants read %q and %q, want %q and nothing", c, version, own, other, want)
				}
			}
		}
	}
}

func TestCancellerFitsItsField(t *testing.T) {
	id := strings.Repeat("0123456789abcdef", 4)
	for actor, want := range map[string]string{
		"rpp://cluster-1/validator/" + id + "?tenant=a":         "validator 0123456789abcdef",
		"rpp://cluster-1/" + strings.Repeat("r", 16) + "/" + id: "",
		"": "",
	} {
		l := newLab()
		c := cancel("a", "k")
		c.Header = Header{NowMS: l.nowMS + 10, Actor: actor}
		l.accept(t, submit(0, "a", "k"), c)
		if got := backupOf(t, l).jobs[job(0)].CancelledBy(""); got != want {
			t.Errorf("the actor %q is recorded as %q, want %q", actor, got, want)
		}
	}
}
