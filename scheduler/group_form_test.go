package scheduler

import (
	"slices"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

// heavy takes 100 s and 8 GiB on one device. A device of a fleet has memory for 4 of its 16 blocks.
func heavy(id byte, tenant string) JobAccepted {
	profile := costmodel.SplitProfile{Blocks: 16, BaseBytes: 256 << 20, BlockBytes: 400 << 20, Repeated: 0.05, Extension: 0.3, WireBytes: 8 << 20}
	return JobAccepted{Job: Job{ID: JobID{id}, Spec: JobID{id}, Tenant: tenant, Class: State, Cells: 1e9, MemoryBytes: 8 << 30, SplitProfile: profile, Accepted: start}}
}

func whole(id byte, c Class, took time.Duration) JobAccepted {
	return JobAccepted{Job: Job{ID: JobID{id}, Spec: JobID{id}, Tenant: "other", Class: c, Cells: uint64(took / 100), MemoryBytes: 1 << 20, Accepted: start}}
}

// withoutHeartbeats needs no heartbeats.
func withoutHeartbeats(c *Config, _ *WorkerJoined) { c.Lease, c.SilentAfter = time.Hour, time.Hour }

// finish has every device of a group report, the helpers last.
func (l *live) finish(group []Grant) (next []Grant) {
	for i, g := range group {
		r := reportOf(g, []Outcome{Proved, Helped}[min(i, 1)])
		r.Wall = g.Predicted
		if end := l.leases[g.Fence].grantedAt.Add(r.Wall); end.After(l.at) {
			l.at = end
		}
		next = append(next, l.step(r)...)
	}
	return next
}

func TestPlanFollowsTheSplitProfileAndTheLink(t *testing.T) {
	job := func(id byte, change func(*Job)) JobAccepted {
		e := heavy(id, "t")
		e.Job.MemoryBytes = 1 << 30
		change(&e.Job)
		return e
	}
	wantGrants(t, newFleet(t, 20, nil).step(job(1, func(*Job) {})), 16, "32 shards, at most 2 on one device; 5 % repeated work")
	wantGrants(t, newFleet(t, 16, nil).step(job(1, func(j *Job) { j.DevicesMax = 4 })), 4, "split over 4")
	wantGrants(t, newFleet(t, 16, nil).step(job(1, func(j *Job) { j.DevicesMax = 1 })), 1, "its tenant allows only one worker")
	wantGrants(t, newFleet(t, 16, nil).step(job(1, func(j *Job) { j.SplitProfile.Repeated = 0.7 })), 1, "70 % repeated work")
	wantGrants(t, newFleet(t, 16, nil).step(job(1, func(j *Job) { j.SplitProfile.Blocks, j.SplitProfile.Extension = 4, 0.9 })), 4, "split over 4")

	large := func(j *Job) { j.SplitProfile.WireBytes = 4 << 30 }
	wantGrants(t, newFleet(t, 16, nil).step(job(1, large)), 1, "the network")
	f := newFleet(t, 16, withoutHeartbeats)
	group := f.step(job(1, func(*Job) {}))
	wantGrants(t, group, 16, "assumed: 1000 Mbit/s")
	f.at = f.at.Add(group[0].Predicted)
	for i, g := range group {
		r := reportOf(g, []Outcome{Proved, Helped}[min(i, 1)])
		r.Wall, r.LinkRate = g.Predicted, 2.5e9
		f.step(r)
	}
	wantGrants(t, f.step(job(2, large)), 11, "measured: 20000 Mbit/s")
}

// Busy devices are held as they become free. They take short jobs meanwhile, and the second group waits for the first.
func TestGroupsFormOneAtATimeWhileJobsWait(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	var running []Grant
	for i, took := range []time.Duration{10 * time.Second, 20 * time.Second, 30 * time.Second, 40 * time.Second} {
		running = append(running, f.step(whole(byte(10+i), State, took))...)
	}
	f.step(heavy(1, "t"))
	f.step(heavy(2, "u"))
	f.step(whole(20, State, time.Minute))
	if next := f.finish(running[:1]); next != nil || f.groups.formingJob == nil {
		t.Fatalf("a long job has taken a held device: %+v", next)
	}
	short := f.step(whole(21, Consensus, time.Second))
	wantGrants(t, short, 1, "")
	f.finish(short)
	short = f.step(whole(22, Pruning, 5*time.Second))
	wantGrants(t, short, 1, "")
	f.finish(short)
	var group []Grant
	for i := 1; i < 4; i++ {
		group = append(group, f.finish(running[i:i+1])...)
	}
	wantGrants(t, group, 4, "because no single device has the 8192 MiB")
	var order []JobID
	for next := group; next != nil; next = f.finish(next) {
		order = append(order, next[0].Job)
	}
	if len(order) != 3 {
		t.Errorf("after the first group, the jobs %v ran, want both other jobs", order[1:])
	}
}

func TestHelpersOfALongProofTakeOverWhileJobsWait(t *testing.T) {
	f := newFleet(t, 4, nil)
	first := f.step(heavy(1, "t"))
	if next := f.step(whole(2, State, time.Minute)); next != nil {
		t.Fatalf("a helper of an oversized job was recalled: %+v", next)
	}
	second := f.step(reportOf(first[1], Orphaned))
	second = append(second, f.step(WorkerLost{Worker: first[0].Worker})...)
	if wantGrants(t, second, 3, "the helpers continue"); second[0].Division != first[0].Division {
		t.Errorf("the division changes from %+v to %+v", first[0].Division, second[0].Division)
	}
}

func TestConsensusJobsRecallOnlyHelpersThatTheGroupCanSpare(t *testing.T) {
	f := newFleet(t, 4, nil)
	f.step(heavy(1, "t"))
	for id := range byte(3) {
		f.step(whole(2+id, Consensus, 10*time.Second))
	}
	if v, _ := f.Job(JobID{1}); len(v.Helpers) != 1 {
		t.Errorf("the group keeps the helpers %v, want one", v.Helpers)
	}
}

func TestOversizedJobFailsAfterItsAttempts(t *testing.T) {
	f := newFleet(t, 4, nil)
	group, attempts := f.step(heavy(1, "t")), 0
	for ; group != nil; attempts++ {
		r := reportOf(group[0], Crashed)
		r.InvalidProof = true
		next := f.step(r)
		for _, g := range group[1:] {
			next = append(next, f.step(reportOf(g, Helped))...)
		}
		group = next
	}
	if v, _ := f.Job(JobID{1}); attempts != f.config.AttemptsMax || v.State != JobEnded {
		t.Errorf("after %d attempts: %+v", attempts, v)
	}
}

func TestOnlyTheCoordinatorOfAnAttachedJobIsFed(t *testing.T) {
	f, job := newFleet(t, 4, nil), heavy(1, "t")
	job.Job.AttachedBytes = 64 << 20
	f.step(job)
	group := f.step(CallerSeen{JobID{1}})
	wantGrants(t, group, 4, "split over 4")
	if v, _ := f.Job(JobID{1}); v.Unfed != group[0].Fence || !f.attachments.mayFeed(f.jobs[JobID{1}]) {
		t.Errorf("%+v", v)
	}
}

func TestGroupDoesNotWaitForAnAbsentCaller(t *testing.T) {
	f, job := newFleet(t, 4, withoutHeartbeats), heavy(1, "t")
	job.Job.AttachedBytes = 64 << 20
	f.step(job)
	wantGrants(t, f.step(CallerSeen{JobID{1}}), 4, "split over 4")
	f.at = f.at.Add(3 * f.config.CallerInterval())
	if grants := f.step(Tick{}); len(grants) > 0 || slices.ContainsFunc(f.devices, func(d *device) bool { return d.leaseCount() > 0 }) || len(f.heldDevices()) > 0 {
		t.Errorf("the group still waits, or was granted again: %+v", grants)
	}
	wantGrants(t, f.step(CallerSeen{JobID{1}}), 4, "split over 4")
}

// Two participants cannot outvote each other, and no voter repeats a heavy job.
func TestThirdDeviceRepeatsTheStepsOfTwo(t *testing.T) {
	f := newFleet(t, 3, func(c *Config, _ *WorkerJoined) { c.SplitMax = 2 })
	first := f.step(cuttable(1, State, 2*AuditCellsMax))
	r := reportOf(first[0], Crashed)
	r.InvalidProof = true
	third := f.step(r)
	if wantGrants(t, third, 1, "repeats its steps"); third[0].Device != "c/0" || third[0].Division != first[0].Division {
		t.Errorf("%+v", third[0])
	}
}
