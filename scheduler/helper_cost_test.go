package scheduler

import (
	"testing"
	"time"
)

// tooLargeToPause is a short job beside which no helper fits a device.
func tooLargeToPause(l *live, id byte) JobAccepted {
	e := whole(id, State, time.Second)
	e.Job.MemoryBytes = l.workers["b"].hello.Devices[0].MemoryBytes
	return e
}

func TestLengthOfAPauseFollowsThePrice(t *testing.T) {
	for _, c := range []struct {
		proofFactor uint64 // times 20 minutes
		preemptor   time.Duration
		pauses      bool
	}{
		{1, 30 * time.Second, true},
		{1, 5 * time.Minute, false},
		{10, 5 * time.Minute, true},
		{10, 50 * time.Minute, false},
	} {
		l, proof := newLive(t, 4), lengthy(1, "t")
		proof.Job.Cells *= c.proofFactor
		l.step(proof)
		l.pass(time.Minute)
		l.step(whole(2, State, c.preemptor))
		if k := l.View().Counters; k.Pauses+k.Recalls != 1 || (k.Pauses == 1) != c.pauses {
			t.Errorf("%+v: %d pauses and %d recalls", c, k.Pauses, k.Recalls)
		}
	}
}

func TestGroupSkipsGapsThatWereTooShort(t *testing.T) {
	for _, gap := range []time.Duration{8 * time.Second, 40 * time.Second} {
		l, proof := newLive(t, 2), lengthy(1, "t")
		proof.Job.Cells *= 10
		l.step(proof)
		l.pass(gap)
		for range 20 {
			l.step(tooLargeToPause(l, 2))
			l.prove(2)
			l.pass(gap)
		}
		if joins := l.View().Counters.Joins; joins == 0 || joins > 4 {
			t.Errorf("%d joins in 20 gaps of %v", joins, gap)
		}
		l.pass(2 * gap)
		l.wantMembers(1, 2)
	}
}

func TestLongJobWaitsForADeviceThatIsAboutToBeFree(t *testing.T) {
	l := newLive(t, 4)
	l.step(lengthy(1, "t"))
	l.step(whole(2, State, 20*time.Second))
	l.pass(20 * time.Second)
	l.step(whole(3, State, 5*time.Minute))
	if v, _ := l.Job(JobID{3}); v.State != JobQueued || l.View().Counters.Recalls != 0 {
		t.Errorf("%+v", v)
	}
	l.pass(2 * time.Second) // The first job is late.
	l.wantMembers(3, 1)
}

func TestHelpersDoNotCountAsABacklog(t *testing.T) {
	l := newLive(t, 8)
	l.step(lengthy(1, "t"))
	job := whole(2, State, 5*time.Minute).Job
	request := AdmissionRequest{Tenant: "other", Class: job.Class, RateKey: job.RateKey, Cells: job.Cells, MemoryBytes: job.MemoryBytes}
	for i := range 8 {
		if v := l.Admit(l.at, request); v.OK != (i < 7) {
			t.Errorf("job %d of a burst beside seven helpers: %+v", i+1, v)
		}
	}
}
