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
	if h, _ := l.s.History("a", "h"); h.Head != head || h.Appends != appends {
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
	start := &planned{Layout: Layout{Tenant: "a", History: "h", Inputs: []Input{{Job: job(30)}}, Root: job(30)}}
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
	request := func(i int) *Layout { return &Layout{Tenant: "a", History: "h", Inputs: []Input{{Job: job(i)}}} }

	next := request(1)
	if repeated, specs, err := l.s.Prepare(next); repeated != nil || err != nil || len(specs) != 2 || JobIDOf(specs[0]) != p.Root || !next.OntoHead {
		t.Errorf("a new append: %v, %q, %v", repeated, specs, err)
	}
	if repeated, _, err := l.s.Prepare(request(0)); repeated == nil || err != nil {
		t.Errorf("a repeated append: %v, %v", repeated, err)
	}
	if _, _, err := l.s.Prepare(request(2)); err == nil || err.Message != "input 1 (job "+job(2).String()+"): tenant a has no such job" {
		t.Errorf("an unknown input: %v", err)
	}
}
