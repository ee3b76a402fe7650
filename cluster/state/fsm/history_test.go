package fsm

import (
	"fmt"
	"testing"
	"time"

	"rpp-node/cluster/fault"
)

func (l *lab) wantHead(t *testing.T, head JobID, appends uint64) {
	t.Helper()
	l.sound(t)
	if h, _ := l.s.History("a", "h"); h.Head != head || h.AppendCount != appends {
		t.Fatalf("history %+v, want head %s after %d appends", h, head, appends)
	}
}

func TestHistoryTakesOneAppendAtATime(t *testing.T) {
	l := newLab()
	l.leaves(t, "a", 0, 1, 2)
	first := planFor("a", "h", JobID{}, 0)
	second, third := planFor("a", "h", first.Root, 1), planFor("a", "h", first.Root, 2)
	l.accept(t, first.submit())
	l.refuse(t, planFor("a", "h", JobID{}, 1).submit(), fault.CodeHistoryBusy, "is appending")
	l.refuse(t, &RemoveHistory{Tenant: "a", Name: "h"}, fault.CodeHistoryBusy, "is appending")
	l.accept(t, first.cancel())
	l.refuse(t, &RemoveHistory{Tenant: "a", Name: "h"}, fault.CodeNoHistory, `"h"`)

	l.accept(t, first.submit())
	l.prove(t, first, 0)
	l.wantHead(t, first.Root, 1)
	l.refuse(t, planFor("a", "h", JobID{}, 1).submit(), fault.CodeHistoryBusy, "has just changed")
	l.accept(t, third.submit(), third.cancel(), second.submit())
	l.prove(t, second, 0, 1)
	l.wantHead(t, second.Root, 2)
	l.refuse(t, third.submit(), fault.CodeHistoryBusy, "has just changed")
}

func TestRepeatedAppendIsNotAppendedTwice(t *testing.T) {
	l, p := newLab(), planFor("a", "h", JobID{}, 0)
	l.leaves(t, "a", 0)
	l.accept(t, p.submit())
	l.prove(t, p, 0)
	again := planFor("a", "h", p.Root, 0)
	again.Set = d(10) // after an upgrade
	if r := l.do(again.submit()); r.Err != nil || !r.Existing || r.Aggregation.Root != p.Root {
		t.Fatalf("result %+v", r)
	}

	l.pass(t, 400*24*time.Hour)
	l.wantJobs(t, Released, p.Root)
	l.leaves(t, "a", 0)
	l.refuse(t, again.submit(), fault.CodeFinal, "already the last append")
	l.wantHead(t, p.Root, 1)

	l.accept(t, &RemoveHistory{Tenant: "a", Name: "h"}, &Expire{})
	l.wantJobs(t, 0, p.Root)
}

func TestHistoryStartsFromAnImportAgainAfterItsRemoval(t *testing.T) {
	l := newLab()
	start := &planned{AggregationLayout: AggregationLayout{Tenant: "a", History: "h", Inputs: []Input{{Job: job(30)}}, Root: job(30)}}
	l.accept(t, importOf("a"), start.submit())
	l.wantHead(t, JobID{}, 0)
	l.accept(t, releaseOf(job(30)))
	l.wantHead(t, job(30), 1)
	l.accept(t, &RemoveHistory{Tenant: "a", Name: "h"})
	l.wantHead(t, JobID{}, 0)
	l.accept(t, start.submit())
	l.wantHead(t, job(30), 1)

	for i := 1; i < MaxTenantHistories; i++ {
		start.History = fmt.Sprint(i)
		l.accept(t, start.submit())
	}
	start.History = "one too many"
	l.refuse(t, start.submit(), fault.CodeAggregateQuota, "histories")
}

func TestPreparePutsTheHeadInFront(t *testing.T) {
	l, p := newLab(), planFor("a", "h", JobID{}, 0)
	l.leaves(t, "a", 0, 1)
	l.accept(t, p.submit())
	l.prove(t, p, 0)
	request := func(i int) *AggregationLayout {
		return &AggregationLayout{Tenant: "a", History: "h", Inputs: []Input{{Job: job(i)}}}
	}

	next := request(1)
	if repeated, specs, err := l.s.PrepareAggregation(next); repeated != nil || err != nil || len(specs) != 2 || JobIDOf(specs[0]) != p.Root || !next.OntoHead {
		t.Errorf("a new append: %v, %q, %v", repeated, specs, err)
	}
	if repeated, _, err := l.s.PrepareAggregation(request(0)); repeated == nil || err != nil {
		t.Errorf("a repeated append: %v, %v", repeated, err)
	}
	if _, _, err := l.s.PrepareAggregation(request(2)); err == nil || err.Message != "input 1 (job "+job(2).String()+"): tenant a has no such job" {
		t.Errorf("an unknown input: %v", err)
	}
}

// appended appends each numbered job to the history, and returns the appends.
func (l *lab) appended(t *testing.T, jobs ...int) (appends []*planned) {
	t.Helper()
	for _, i := range jobs {
		h, _ := l.s.History("a", "h")
		p := planFor("a", "h", h.Head, i)
		l.leaves(t, "a", i)
		l.accept(t, p.submit())
		for node := range p.Nodes {
			l.accept(t, l.node(p, node), releaseOf(p.job(node)))
		}
		appends = append(appends, p)
	}
	return appends
}

func TestHistoryFollowsAReorganisation(t *testing.T) {
	l := newLab()
	rewind := func(to JobID) Command { return &RewindHistory{Tenant: "a", Name: "h", To: to} }
	old := l.appended(t, 0, 1, 2)
	l.refuse(t, rewind(job(0)), fault.CodeHistoryHead, "not an earlier head")
	l.accept(t, rewind(old[0].Root), rewind(old[0].Root))
	l.wantHead(t, old[0].Root, 1)
	l.refuse(t, rewind(old[2].Root), fault.CodeHistoryHead, "not an earlier head")

	// The chain keeps block 1, whose append is no repetition now, and replaces block 2.
	branch := l.appended(t, 1, 3)
	l.wantHead(t, branch[1].Root, 3)
	l.pass(t, 400*24*time.Hour)
	l.wantJobs(t, 0, old[2].Root)
	l.leaves(t, "a", 1, 4)
	l.refuse(t, planFor("a", "h", branch[1].Root, 1).submit(), fault.CodeFinal, "an earlier append")
	busy := planFor("a", "h", branch[1].Root, 4)
	l.accept(t, busy.submit())
	l.refuse(t, rewind(old[0].Root), fault.CodeHistoryBusy, "is appending")
	l.accept(t, busy.cancel(), rewind(branch[0].Root))
	l.wantHead(t, branch[0].Root, 2)
}

func TestHistoryKeepsALimitedNumberOfHeads(t *testing.T) {
	l := newLab()
	var appends []*planned
	for i := range MaxEarlierHeads + 2 {
		appends = append(appends, l.appended(t, i)...)
	}
	l.pass(t, 48*time.Hour)
	l.wantJobs(t, 0, appends[0].Root)
	l.accept(t, &RewindHistory{Tenant: "a", Name: "h", To: appends[1].Root})
	l.wantHead(t, appends[1].Root, 2)
}

func TestCancelledInputIsNotAppended(t *testing.T) {
	l, mine, theirs := newLab(), planFor("a", "h", JobID{}, 0), planFor("b", "h", JobID{}, 0)
	l.accept(t, submit(0, "a", "k"), submit(0, "a", "l"), submit(0, "b", "k"), mine.submit(), theirs.submit(), cancel("a", "k"))
	l.wantAggregation(t, mine, Accepted)
	l.accept(t, cancel("a", "l"))
	if a := l.wantAggregation(t, mine, Failed); a.Code != fault.CodeChildFailed || a.Culprit != job(0) {
		t.Errorf("aggregation %+v", a)
	}
	l.wantAggregation(t, theirs, Accepted)
	l.accept(t, releaseOf(job(0)))
	l.refuse(t, mine.submit(), fault.CodeChildFailed, "state is cancelled")
	l.accept(t, submit(0, "a", "k"), mine.submit())
}

func TestQuarantinedInputIsNotAppended(t *testing.T) {
	l := newLab()
	head := l.appended(t, 0, 1)[1].Root
	live, witness := plan("a", 1), spec(1).WitnessDigest
	l.leaves(t, "a", 2)
	l.accept(t, live.submit(), &QuarantineWitness{Witness: witness, Reason: "forged"})
	if a := l.wantAggregation(t, live, Failed); a.Code != fault.CodeQuarantined {
		t.Errorf("aggregation %+v", a)
	}
	l.refuse(t, live.submit(), fault.CodeQuarantined, "forged")
	copied := AggregationLayout{Tenant: "a", History: "copy", Inputs: []Input{{Job: head}}, Root: head, Leaves: 2}
	l.refuse(t, &SubmitAggregation{AggregationLayout: copied}, fault.CodeQuarantined, "forged")
	if with := l.s.HistoriesCovering(witness); len(with) != 1 || len(l.s.HistoriesCovering(spec(2).WitnessDigest)) != 0 {
		t.Errorf("the witness is in the histories %+v", with)
	}
	l.accept(t, planFor("a", "h", head, 2).submit())
}

// Until the upgrade is finalised, voters must decide as the older release does. The leader refuses all the same.
func TestLeaderRefusesAQuarantinedInputBeforeTheUpgradeIsFinalised(t *testing.T) {
	l, p := labOf(TenantsVersion-1), plan("a", 0)
	l.leaves(t, "a", 0)
	l.accept(t, &QuarantineWitness{Witness: spec(0).WitnessDigest})
	if _, _, err := l.s.PrepareAggregation(&AggregationLayout{Tenant: "a", Inputs: p.Inputs}); err == nil || err.Code != fault.CodeQuarantined {
		t.Errorf("Prepare: %v", err)
	}
	l.accept(t, p.submit())
}

func TestRestoreFailsTheAggregationOfAQuarantinedInput(t *testing.T) {
	backup, present, p := newLab(), newLab(), plan("a", 0)
	backup.leaves(t, "a", 0)
	backup.accept(t, p.submit())
	backup.accept(t, backup.node(p, 0))
	present.accept(t, &QuarantineWitness{Witness: spec(0).WitnessDigest})
	if err := backup.s.MergeForRestore(present.s); err != nil {
		t.Fatal(err)
	}
	backup.wantAggregation(t, p, Failed)
}
