package fsm

import "testing"

func TestDroppedReferencesAreListedOnce(t *testing.T) {
	l := newLab()
	var cursor DropCursor
	if _, complete := l.s.DroppedSince(&cursor); complete {
		t.Error("a new reader cannot know all that was dropped")
	}
	for _, step := range []struct {
		command Command
		want    Digest // zero if the command drops nothing
	}{
		{submit(0, "a", "0"), Digest{}},
		{submit(0, "b", "0"), Digest{}},
		{cancel("b", "0"), Digest{}},
		{&DeleteJobs{Tenant: "b", Jobs: []JobID{job(0)}}, witnessOf(0).Digest},
		{releaseOf(job(0)), witnessOf(0).Digest},
		{&DeleteJobs{Tenant: "a", Jobs: []JobID{job(0)}}, proofOf(0).Digest},
	} {
		l.must(t, step.command)
		dropped, complete := l.s.DroppedSince(&cursor)
		var got Digest
		if len(dropped) == 1 {
			got = dropped[0].Digest
		}
		if !complete || len(dropped) > 1 || got != step.want {
			t.Errorf("%T drops %v (complete: %v), want %v", step.command, dropped, complete, step.want)
		}
	}
	if _, complete := newLab().s.DroppedSince(new(cursor)); complete {
		t.Error("a cursor is valid for another state")
	}
	l.must(t, submit(1, "a", "1"))
	for range droppedMax + 1 {
		l.s.dropped.note(l.s.jobs[job(1)], nil)
	}
	if _, complete := l.s.DroppedSince(&cursor); complete {
		t.Error("a reader that has fallen behind is not told")
	}
}
