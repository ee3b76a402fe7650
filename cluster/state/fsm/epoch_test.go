package fsm

import (
	"testing"

	"rpp-node/cluster/fault"
)

// The same key is put in every epoch: it is a function of its circuit.
func TestEpochs(t *testing.T) {
	at := func(nowMS int64, c Command) Command { // a clock that is later
		c.CommandHeader().NowMS, c.CommandHeader().Actor = nowMS, "test"
		return c
	}
	epoch := func(want uint64) func(*testing.T, *lab, Result) {
		return func(t *testing.T, l *lab, _ Result) {
			t.Helper()
			if j := l.s.jobs[job(0)]; j.Epoch != want || !j.IsLive() {
				t.Errorf("epoch %d, want %d; %s", j.Epoch, want, j.State)
			}
		}
	}
	overdue := &FailJob{Job: job(0), Code: fault.CodeKeyEpoch, Reason: "over"}
	rotated := []Command{putKey(1), submit(0, "a", "k"), rotate(2, 1_000_100), putKey(1)}
	run(t, []row{
		{name: "a job has its key's epoch", given: []Command{putKey(1), rotate(2, 1_000_100), putKey(1)}, when: submit(0, "a", "k"), then: epoch(2)},
		{name: "until the next key is put, the former", given: []Command{putKey(1), rotate(2, 1_000_100)}, when: submit(0, "a", "k"), then: epoch(1)},
		{name: "a variant without a key", when: submit(0, "a", "k"), then: epoch(1)},
		{name: "version 1 has none", lab: oldLab, given: rotated[:1], when: submit(0, "a", "k"), then: epoch(0)},
		{name: "a rotation leaves it", given: rotated[:3], when: putKey(1), then: epoch(1)},
		{name: "who wants it now wants it in this epoch", given: rotated, when: submit(0, "b", "k"), then: epoch(2)},
		{name: "released within grace", given: rotated, when: at(1_000_099, release(0, d(50), 0, 1))},
		{name: "not released after it", given: append(rotated[:4:4], at(1_000_100, &Expire{})), when: at(1_000_100, release(0, d(50), 0, 1)), want: fault.CodeKeyEpoch},
		{name: "released after it under version 1", lab: oldLab, given: append(rotated[:4:4], at(1_000_100, &Expire{})), when: at(1_000_100, release(0, d(50), 0, 1))},
		{name: "no verdict within grace", given: rotated, when: overdue, want: fault.CodeFinal},
		{name: "failed after it", given: append(rotated[:4:4], at(1_000_100, &Expire{})), when: overdue, then: func(t *testing.T, l *lab, _ Result) {
			if len(l.s.JobsOfEndedEpochs(10)) != 0 {
				t.Error("still overdue")
			}
			l.nowMS = 1_000_100
			l.must(t, submit(0, "a", "k"))
			epoch(2)(t, l, Result{})
		}},
	})
}

// What is to end at once takes the epochs along that were within their grace.
func TestShorterGrace(t *testing.T) {
	l := newLab()
	for _, c := range []Command{putKey(1), rotate(2, 2_000_000), putKey(1), rotate(3, 0), putKey(1)} {
		l.must(t, c)
	}
	if !l.s.IsEpochOver(sampleVariant, 1) || !l.s.IsEpochOver(sampleVariant, 2) || l.s.IsEpochOver(sampleVariant, 3) {
		t.Errorf("keys: %+v", l.s.Keys())
	}
}

func TestEpochOver(t *testing.T) {
	l := newLab()
	for _, c := range []Command{putKey(1), submit(0, "a", "k"), rotate(2, 1_000_100), putKey(1), submit(1, "a", "l")} {
		l.must(t, c)
	}
	if len(l.s.JobsOfEndedEpochs(10)) != 0 || l.s.IsEpochOver(sampleVariant, 1) {
		t.Error("over within its grace")
	}
	l.must(t, &Expire{Header{NowMS: 1_000_100}})
	for epoch, over := range map[uint64]bool{0: false, 1: true, 2: false, 3: false} {
		if l.s.IsEpochOver(sampleVariant, epoch) != over {
			t.Errorf("epoch %d: over is %v", epoch, !over)
		}
	}
	if jobs := l.s.JobsOfEndedEpochs(10); len(jobs) != 1 || jobs[0].ID != job(0) {
		t.Errorf("overdue: %v", jobs)
	}
}

// Rotations without grace never fill the list of keys.
func TestEpochsWithoutGrace(t *testing.T) {
	l := newLab()
	for i := range maxEpochs + 2 {
		l.must(t, putKey(1))
		l.must(t, submit(0, "a", "k")) // a job that needs the key
		l.must(t, rotate(uint64(i+2), 0))
	}
	l.must(t, putKey(1))
}

// A restored cluster goes on in the present epoch, with the jobs that the backup has live.
func TestNoEpochComesAgain(t *testing.T) {
	l := newLab()
	l.must(t, putKey(1))
	l.must(t, submit(0, "a", "k"))
	backup := backupOf(t, l)
	for _, c := range []Command{rotate(2, 0), putKey(1), rotate(3, 0), &FreezeFamily{Family: "pruning"}} {
		l.must(t, c)
	}
	if err := backup.MergeForRestore(l.s); err != nil {
		t.Fatal(err)
	}
	if err := CheckInvariants(backup); err != nil {
		t.Fatal(err)
	}
	k, ok := backup.CurrentKey(sampleVariant)
	if f := backup.Families()[0]; !ok || k.Epoch != 3 || f.Epoch != 3 || !f.Frozen || backup.jobs[job(0)].Epoch != 3 {
		t.Errorf("family %+v, key %+v, job of epoch %d", f, k, backup.jobs[job(0)].Epoch)
	}
}
