package scheduler

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func (l *live) heldDevices() (ids []DeviceID) {
	for _, d := range l.devices {
		if l.groups.heldFor(d) != nil {
			ids = append(ids, d.id)
		}
	}
	return ids
}

func owned(tenant string, e JobAccepted) JobAccepted {
	e.Job.Tenant = tenant
	return e
}

func attachedJob(e JobAccepted) JobAccepted {
	e.Job.AttachedBytes = 1 << 19
	return e
}

func (l *live) limit(tenant string, devices int) {
	l.step(TenantsChanged{Own: map[string]TenantLimits{tenant: {Devices: devices}}})
}

func TestNothingIsHeldWhileTheTenantIsAtItsLimit(t *testing.T) {
	f := newFleet(t, 6, withoutHeartbeats)
	f.limit("t", 4)
	own := f.step(owned("t", whole(10, State, time.Minute)))
	if f.step(heavy(1, "t")); f.heldDevices() != nil {
		t.Errorf("%v are held", f.heldDevices())
	}
	if next := f.step(owned("t", whole(11, State, time.Minute))); next != nil {
		t.Errorf("a later job takes the capacity of the group: %+v", next)
	}
	wantGrants(t, f.step(whole(12, State, 2*time.Minute)), 1, "")
	wantGrants(t, f.finish(own), 4, "split over 4")
}

func TestFormingGroupLeavesTheRestOfTheLimit(t *testing.T) {
	f := newFleet(t, 5, func(c *Config, w *WorkerJoined) { withoutHeartbeats(c, w); w.NoSplits = w.Worker == "e" })
	f.limit("t", 5)
	f.step(whole(10, State, time.Minute))
	f.step(heavy(1, "t"))
	if wantGrants(t, f.step(owned("t", whole(11, State, 2*time.Minute))), 1, ""); len(f.heldDevices()) != 4 {
		t.Errorf("%v are held", f.heldDevices())
	}
}

func TestFormingGroupKeepsAFeed(t *testing.T) {
	f := newFleet(t, 6, func(c *Config, w *WorkerJoined) {
		withoutHeartbeats(c, w)
		c.CallerWait, w.NoSplits = time.Hour, w.Worker >= "e"
	})
	busy := f.step(whole(10, State, time.Minute))
	var fed []Grant
	for _, e := range []JobAccepted{heavy(1, "t"), owned("t", whole(2, State, time.Second)), owned("t", whole(3, State, time.Second))} {
		f.step(attachedJob(e))
		fed = append(fed, f.step(CallerSeen{e.Job.ID})...)
	}
	wantGrants(t, fed, 1, "")
	group := slices.DeleteFunc(f.finish(busy), func(g Grant) bool { return g.Job != JobID{1} })
	wantGrants(t, group, 4, "split over 4")
}

// Each consensus job arrives before the one before it has ended.
func TestConsensusJobsDoNotStarveAGroup(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	running := f.step(whole(10, State, 4*time.Second))
	f.step(heavy(1, "t"))
	for id := byte(20); len(running) == 1; id++ {
		if f.at.Sub(start) > 2*f.config.AgeStep {
			t.Fatal("the group has not begun")
		}
		f.at = f.at.Add(time.Second)
		running = append(f.step(whole(id, Consensus, 4*time.Second)), f.finish(running)...)
	}
	wantGrants(t, running[:4], 4, "split over 4")
}

// Devices that take turns at being the earliest would each be given more work in between.
func TestBusyDeviceDoesNotReplaceAHeldDevice(t *testing.T) {
	f := newFleet(t, 5, withoutHeartbeats)
	f.step(whole(10, State, 10*time.Second))
	second := f.step(whole(11, State, 30*time.Second))
	f.step(heavy(1, "t"))
	held := f.heldDevices()
	f.at = f.at.Add(25 * time.Second)
	if f.step(Tick{}); !slices.Equal(f.heldDevices(), held) {
		t.Errorf("%v are held in place of %v", f.heldDevices(), held)
	}
	wantGrants(t, f.finish(second), 4, "split over 4")
}

func TestSuspectedJobReservesNoHeldDevice(t *testing.T) {
	f := newFleet(t, 5, func(c *Config, w *WorkerJoined) { withoutHeartbeats(c, w); w.NoSplits = w.Worker == "b" })
	busy := f.step(whole(10, State, time.Minute))
	suspected := f.step(whole(11, State, time.Hour))
	f.step(heavy(1, "t"))
	held := f.heldDevices()
	grants := append(f.step(reportOf(suspected[0], Crashed)), f.step(Tick{})...)
	for _, g := range grants {
		if slices.Contains(held, g.Device) {
			t.Errorf("the suspected job has taken the held device %s", g.Device)
		}
	}
	if v, _ := f.Job(JobID{11}); !strings.Contains(v.Decision, "behind the group") {
		t.Errorf("the suspected job says: %s", v.Decision)
	}
	group := f.finish(busy)
	wantGrants(t, group, 4, "split over 4")
	wantGrants(t, f.finish(group), 1, "runs alone")
}

func TestSuspectedConsensusJobRunsBeforeAFormingGroup(t *testing.T) {
	f := newFleet(t, 5, func(c *Config, w *WorkerJoined) { withoutHeartbeats(c, w); w.NoSplits = w.Worker == "b" })
	first := f.step(whole(10, State, time.Minute))
	suspected := f.step(whole(11, Consensus, time.Hour))
	for id := range byte(3) {
		f.step(whole(12+id, State, time.Hour))
	}
	f.step(heavy(1, "t"))
	f.step(reportOf(suspected[0], Crashed))
	f.at = f.at.Add(time.Minute)
	f.step(Tick{})
	if v, _ := f.Job(JobID{11}); !strings.Contains(v.Decision, "waiting for a/0 to become idle") {
		t.Errorf("the suspected job has not reserved the first device: %s", v.Decision)
	}
	wantGrants(t, f.finish(first), 1, "runs alone")
}

func TestSmallDevicesTakeAJobFromBehindAJobThatMayNotBeSplit(t *testing.T) {
	f := newFleet(t, 5, func(c *Config, w *WorkerJoined) {
		if withoutHeartbeats(c, w); w.Worker == "e" {
			w.Devices[0].MemoryBytes = 1 << 40
		}
	})
	unsplit := func(id byte) JobAccepted {
		e := heavy(id, "t")
		e.Job.DevicesMax = 1
		return e
	}
	wantGrants(t, f.step(unsplit(1)), 1, "")
	f.step(unsplit(2))
	f.step(unsplit(3))
	wantGrants(t, f.step(heavy(4, "t")), 4, "every device with the")
}

func TestGroupWithAnInvalidProofKeepsItsHelpersUntilTheyReport(t *testing.T) {
	f := newFleet(t, 8, func(c *Config, _ *WorkerJoined) { c.SplitMax = 4 })
	r := reportOf(f.step(heavy(1, "t"))[0], Crashed)
	r.InvalidProof = true
	next := f.step(r)
	if v, _ := f.Job(JobID{1}); len(v.Helpers) != 3 || next != nil {
		t.Errorf("the job starts again without the journals of its helpers: %+v", v)
	}
}

func TestTakeOverKeepsALoweredLimit(t *testing.T) {
	f := newFleet(t, 8, nil)
	first := f.step(heavy(1, "t"))
	f.step(JobChanged{ID: JobID{1}, Tenant: "t", DevicesMax: 4})
	wantGrants(t, f.step(WorkerLost{Worker: first[0].Worker, Dead: true}), 4, "the helpers continue")
}

// The survey of stranded jobs runs in the step in which the coordinator is lost.
func TestJobIsNotParkedBeforeItsHelpersTakeOver(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	first := f.step(heavy(1, "t"))
	f.at = f.at.Add(time.Minute)
	f.step(Tick{})
	for _, g := range first[1:] {
		f.step(reportOf(g, Orphaned))
	}
	f.at = f.at.Add(strandedCheckInterval)
	wantGrants(t, f.step(WorkerLost{Worker: first[0].Worker, Dead: true}), 3, "the helpers continue")
}

func TestNewLeaderWaitsForTheGroupOfAnOversizedJob(t *testing.T) {
	f := newFleet(t, 4, func(c *Config, _ *WorkerJoined) {
		c.HoldOff, c.Lease, c.SilentAfter = time.Second, time.Minute, time.Minute
	})
	f.step(heavy(1, "t"))
	f.at = f.at.Add(2 * time.Second)
	if next := f.step(Tick{}); next != nil {
		t.Fatalf("the job starts again at once: %+v", next[0])
	}
	f.at = f.at.Add(f.config.JoinGrace)
	wantGrants(t, f.step(Tick{}), 4, "split over 4")
}

func TestAnnouncedShutdownsCostAGroupNoAttempt(t *testing.T) {
	f := newFleet(t, 4, nil)
	group := f.step(heavy(1, "t"))
	for range f.config.AttemptsMax {
		for _, g := range group[1:] {
			f.step(Drain{Worker: g.Worker, On: true})
			f.step(Dropped{Worker: g.Worker, Fence: g.Fence})
			f.step(Drain{Worker: g.Worker})
		}
		group = f.step(reportOf(group[0], Declined))
		wantGrants(t, group, 4, "split over 4")
	}
}

func TestGroupAvoidsAWorkerThatWasNotReached(t *testing.T) {
	f := newFleet(t, 6, func(c *Config, _ *WorkerJoined) { c.SplitMax = 4 })
	first := f.step(heavy(1, "t"))
	r := reportOf(first[0], Declined)
	r.Unreached = []DeviceID{first[1].Device}
	second := f.step(r)
	if wantGrants(t, second, 4, "split over 4"); slices.ContainsFunc(second, func(g Grant) bool { return g.Device == first[1].Device }) {
		t.Errorf("%s is a participant again", first[1].Device)
	}
}

func TestLateCoordinatorKeepsTheHelpersThatItNeeds(t *testing.T) {
	f := newFleet(t, 4, func(c *Config, _ *WorkerJoined) { c.Lease, c.SilentAfter = time.Minute, time.Minute })
	group := f.step(heavy(1, "t"))
	f.step(WorkerJoined{Worker: "large", Devices: []Device{{ID: "large/0", Threads: 1, MemoryBytes: 16 << 30}}})
	for range 10 { // The large device falls silent, so it takes no hedge.
		f.at = f.at.Add(30 * time.Second)
		f.Scheduler.workers["large"].lastSeen = start.Add(-time.Hour)
		for _, g := range group {
			f.step(Heartbeat{Worker: g.Worker, Devices: []DeviceState{{Device: g.Device, Running: g.Fence, RunningFor: f.at.Sub(start)}}})
		}
	}
	if v, _ := f.Job(JobID{1}); len(v.Helpers) != 3 {
		t.Errorf("%+v", v)
	}
}

func TestRejectedProofOfAnOversizedJobIsBlamed(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	first := f.step(heavy(1, "t"))
	f.finish(first)
	second := f.step(ProofRejected{Job: JobID{1}})
	r := reportOf(second[0], Proved)
	r.ProofDigest[0] = 1
	f.step(r)
	if f.step(JobFinished{ID: JobID{1}, Released: true}); !f.deviceByID[first[0].Device].quarantined {
		t.Errorf("%s is not blamed", first[0].Device)
	}
}

func TestNoVoterChecksTheWitnessOfAnOversizedJob(t *testing.T) {
	f := newFleet(t, 0, nil)
	e := WorkerJoined{Worker: "a"}
	for _, id := range []DeviceID{"a/0", "a/1", "a/2", "a/3"} {
		e.Devices = append(e.Devices, Device{ID: id, Threads: 1, MemoryBytes: 2 << 30})
	}
	f.step(e)
	for group := f.step(heavy(1, "t")); group != nil; {
		group = f.step(reportOf(group[0], InvalidWitness))
	}
	if v, _ := f.Job(JobID{1}); v.State != JobEnded {
		t.Errorf("%+v", v)
	}
}

func TestNoVoterSettlesADisputeWithAHeavyGroup(t *testing.T) {
	f := newFleet(t, 4, withoutHeartbeats)
	group := f.step(cuttable(1, State, 2*AuditCellsMax))
	f.finish(group)
	f.step(ProofLost{Job: JobID{1}})
	j := f.jobs[JobID{1}]
	r := Report{Worker: j.leases[0].device.worker.id, Device: j.leases[0].device.id, Job: j.ID, Fence: j.leases[0].fence, Outcome: Proved, ProofDigest: [32]byte{1}}
	if f.step(r); len(f.checks.disputes) > 0 {
		t.Error("a voter repeats the job")
	}
}

func TestHoldsEndWhileAJobAwaitsItsEarlierGroup(t *testing.T) {
	f := newFleet(t, 4, func(c *Config, _ *WorkerJoined) { c.Lease, c.SilentAfter = time.Minute, time.Minute })
	f.step(whole(10, State, 30*time.Second))
	f.step(heavy(1, "t"))
	f.jobs[JobID{1}].orphanedSince = f.at
	if f.step(Tick{}); f.heldDevices() != nil {
		t.Errorf("%v are held", f.heldDevices())
	}
}

func TestGroupKeepsTheDeviceThatItsTenantUses(t *testing.T) {
	f := newFleet(t, 5, withoutHeartbeats)
	f.limit("t", 4)
	f.step(owned("t", whole(10, State, time.Minute)))
	other := f.step(whole(11, State, 2*time.Minute))
	f.step(heavy(1, "t"))
	held := f.heldDevices()
	if f.step(reportOf(other[0], Proved)); len(held) != 4 || !slices.Equal(f.heldDevices(), held) {
		t.Errorf("%v are held in place of %v", f.heldDevices(), held)
	}
}

// Both jobs are in one flow. The first needs a busy device, because it may have only two.
func TestOversizedJobPassesAJobThatWaitsForOtherDevices(t *testing.T) {
	f := newFleet(t, 6, func(c *Config, w *WorkerJoined) {
		if withoutHeartbeats(c, w); w.Worker >= "e" {
			w.Devices[0].MemoryBytes = 4 << 30
		}
	})
	for id := range byte(2) {
		large := whole(10+id, State, time.Minute)
		large.Job.MemoryBytes = 3 << 30
		f.step(large)
	}
	narrow := heavy(1, "t")
	narrow.Job.DevicesMax = 2
	f.step(narrow)
	wantGrants(t, f.step(heavy(2, "t")), 4, "split over 4")
}
