package scheduler

import (
	"strings"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

// The bits of the keys and of the mode in these tests.
const (
	ordinaryKey, compactKey, dividedKey = 1, 2, 4
	frugalMode, splitMode               = 1, 4
)

// fleetKnowing is like newFleet, for workers that all know the same plans.
func fleetKnowing(t *testing.T, workers int, known costmodel.KnownPlans) *live {
	c := DefaultConfig()
	c.HoldOff = 0
	withoutHeartbeats(&c, nil)
	l := emptyLive(t, c)
	for i := range workers {
		hello := helloOf(WorkerID(rune('a'+i)), 2<<30)
		hello.Plans = known
		l.step(hello)
	}
	return l
}

// withPlans is a job with three kinds of key. It takes 100 s on one device, of which its key takes 20 s. The arguments are
// the memory of a whole proof with the ordinary key and with the compact key. A device has 2 GiB.
func withPlans(id byte, ordinary, compact uint64) JobAccepted {
	e := heavy(id, "t")
	e.Job.MemoryBytes, e.Job.Key = ordinary, Key{Circuit: [32]byte{1}, Bytes: 1 << 20}
	member := *costmodel.RecordedPlans(0, e.Job.SplitProfile).First(costmodel.AsMember)
	sharing := member
	member.Name = costmodel.PlanName{Key: ordinaryKey, Mode: splitMode}
	sharing.Name, sharing.SharesKey = costmodel.PlanName{Key: dividedKey, Mode: splitMode}, true
	e.Job.Plans = costmodel.Plans{
		{Name: costmodel.PlanName{Key: ordinaryKey}, HostBytes: []uint64{ordinary}},
		{Name: costmodel.PlanName{Key: compactKey}, HostBytes: []uint64{compact}},
		{Name: costmodel.PlanName{Key: dividedKey, Mode: frugalMode}, HostBytes: []uint64{compact / 2}, Slowdown: 1.3},
		member, sharing,
	}
	for i := range e.Job.Plans {
		e.Job.Plans[i].KeyCells = e.Job.Cells / 5
	}
	return e
}

func unsplit(e JobAccepted) JobAccepted {
	e.Job.DevicesMax = 1
	return e
}

func TestGrantNamesTheFirstPlanThatFits(t *testing.T) {
	for _, c := range []struct {
		ordinary, compact uint64
		want              costmodel.PlanName
		predicted         time.Duration
	}{
		{2 << 30, 1 << 30, costmodel.PlanName{Key: ordinaryKey}, 100 * time.Second},
		{3 << 30, 2 << 30, costmodel.PlanName{Key: compactKey}, 100 * time.Second},
		{5 << 30, 4 << 30, costmodel.PlanName{Key: dividedKey, Mode: frugalMode}, 130 * time.Second},
	} {
		g := fleetKnowing(t, 1, costmodel.AllPlans).step(unsplit(withPlans(1, c.ordinary, c.compact)))
		if len(g) != 1 || g[0].Plan != c.want || g[0].PeakBytes != 2<<30 || g[0].Predicted != c.predicted {
			t.Errorf("%+v: %+v", c, g)
		}
	}
}

func TestWorkerGetsNoPlanThatItDoesNotKnow(t *testing.T) {
	e := unsplit(withPlans(1, 5<<30, 4<<30))
	for _, known := range []costmodel.KnownPlans{{}, {Keys: ordinaryKey | compactKey, Modes: frugalMode}, {Keys: dividedKey}} {
		f := fleetKnowing(t, 1, known)
		n := f.Need(e.Job.AdmissionRequest())
		if g := f.step(e); g != nil || !n.isStranded() {
			t.Errorf("%+v: granted %+v, with the need %+v", known, g, n)
		}
	}
	e.Job.SplitProfile = costmodel.SplitProfile{}
	if n := newFleet(t, 1, nil).Need(e.Job.AdmissionRequest()); !strings.Contains(n.Reason, "5120 MiB") || !strings.Contains(n.Reason, "then needs only 2048 MiB") {
		t.Errorf("the reason does not offer the upgrade: %s", n.Reason)
	}
}

func TestDeviceKeepsAKeyThatIsAsFast(t *testing.T) {
	for compact, want := range map[uint64]uint32{2 << 30: compactKey, 4 << 30: ordinaryKey} {
		f := fleetKnowing(t, 1, costmodel.AllPlans)
		f.finish(f.step(unsplit(withPlans(1, 5<<30, compact))))
		if g := f.step(unsplit(withPlans(2, 2<<30, 1<<30))); len(g) != 1 || g[0].Plan.Key != want {
			t.Errorf("after a job with %d GiB for its compact key: %+v", compact>>30, g)
		}
	}
}

func TestMembersShareTheMakingOfAKeyThatTheyLack(t *testing.T) {
	prove := func(f *live, id byte) []Grant {
		group := f.step(withPlans(id, 1<<30, 1<<29))
		wantGrants(t, group, 16, "split over 16")
		f.finish(group)
		return group
	}
	older := prove(newFleet(t, 16, withoutHeartbeats), 1)
	f := fleetKnowing(t, 16, costmodel.AllPlans)
	first, later := prove(f, 1), prove(f, 2)
	for i := range first {
		if older[i].Plan.Key != ordinaryKey || first[i].Plan.Key != dividedKey || later[i].Plan.Key != dividedKey {
			t.Errorf("member %d has %+v on a worker without divided keys, and otherwise %+v and then %+v", i, older[i].Plan, first[i].Plan, later[i].Plan)
		}
	}
	if gain := older[0].Predicted - first[0].Predicted; gain < 15*time.Second {
		t.Errorf("sharing a key of 20 s is predicted to save %v", gain)
	}
}

func TestMemberKeepsItsWholeKey(t *testing.T) {
	f := fleetKnowing(t, 4, costmodel.AllPlans)
	alone := f.step(unsplit(withPlans(1, 1<<30, 1<<29)))
	f.finish(alone)
	group := f.step(withPlans(2, 1<<30, 1<<29))
	wantGrants(t, group, 4, "split over 4")
	for _, g := range group {
		if hasKey := g.Device == alone[0].Device; hasKey != (g.Plan.Key == ordinaryKey) {
			t.Errorf("%s has the plan %+v, and %s has the ordinary key", g.Device, g.Plan, alone[0].Device)
		}
	}
}

func TestGroupFormsWithTheOnlyKeyThatFits(t *testing.T) {
	e := withPlans(1, 9<<30, 8<<30)
	e.Job.Plans.First(costmodel.AsMember).HostBytes = []uint64{3 << 30}
	if g := newFleet(t, 4, withoutHeartbeats).step(e); g != nil {
		t.Errorf("older workers are granted %+v", g)
	}
	group := fleetKnowing(t, 4, costmodel.AllPlans).step(e)
	wantGrants(t, group, 4, "")
	for _, g := range group {
		if g.Plan.Key != dividedKey || g.PeakBytes > 2<<30 {
			t.Errorf("%+v", g)
		}
	}
}

// The record of the job exceeds the device. The new leader learns the plans only after the worker has announced its part.
func TestNewLeaderAdoptsAPartWithALeanerKey(t *testing.T) {
	l := newLive(t, 1)
	l.workers["a"].hello.Plans = costmodel.AllPlans
	l.rejoin("a")
	e := unsplit(withPlans(1, 3<<30, 2<<30))
	l.step(e)
	l.pass(5 * time.Second)

	l.Scheduler = New(DefaultConfig(), 3, l.at)
	known := PlansKnown{Jobs: []JobID{e.Job.ID}, Plans: e.Job.Plans}
	e.Job.Plans, e.Job.PlansPending = nil, true
	l.step(e)
	l.rejoin("a")
	l.step(known)
	l.pass(5 * time.Second)
	l.wantMembers(1, 1)
	if part := l.jobs[e.Job.ID].leases[0]; len(l.grants) != 1 || !part.adopted || part.plan.Key != compactKey {
		t.Errorf("the part has the plan %+v, after the grants %+v", part.plan, l.grants)
	}
}

func TestGPUUsesALeanPlanOfItsCPUOnlyAsALastResort(t *testing.T) {
	e := unsplit(withPlans(1, 3<<30, 2<<30))
	l := newLive(t, 0)
	hello := helloOf("g", 2<<30)
	hello.Plans, hello.Devices[0].Kind = costmodel.AllPlans, "cuda:0"
	l.Step(l.at, hello)
	if v := l.CheckAdmission(l.at, e.Job.AdmissionRequest()); !v.OK {
		t.Fatalf("a fleet of GPUs refuses the job: %+v", v)
	}
	cpu := helloOf("c", 2<<30)
	cpu.Plans = costmodel.AllPlans
	l.Step(l.at, cpu)
	l.Step(l.at, e)
	if leases := l.jobs[e.Job.ID].leases; len(leases) != 1 || leases[0].device.isGPU {
		t.Error("the job is not on the CPU worker, which leaves the GPU free")
	}
}
