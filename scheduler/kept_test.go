package scheduler

import "testing"

// A worker that keeps the witness beside its blocks would decline a part for which it lacks that memory.
func TestWorkersThatKeepTheWitnessNeedMemoryForIt(t *testing.T) {
	for kept, members := range map[uint64]int{1 << 20: 2, 2 << 30: 1} {
		l := newLive(t, 1)
		l.join("b", 2<<30)
		l.workers["b"].hello.KeepsWitness = true
		l.rejoin("b")
		e := lengthy(1, "acme")
		e.Job.InputBytes = kept
		l.step(e)
		if v := l.wantMembers(1, members); members == 1 && v.Devices[0] != "a/0" {
			t.Errorf("the job runs on %v", v.Devices)
		}
	}
}

func TestHelpersHearThatTheirJobHasEnded(t *testing.T) {
	l := newLive(t, 3)
	l.step(lengthy(1, "acme"))
	l.wantMembers(1, 3)
	told := 0
	for _, a := range l.Step(l.at, JobCancelled{ID: JobID{1}}) {
		if r, ok := a.(Revoke); ok && r.JobEnded {
			told++
		}
	}
	if told != 2 {
		t.Errorf("%d of 2 helpers are told not to keep the witness", told)
	}
}
