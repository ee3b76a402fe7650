package leaderstate

import (
	"io"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/capability"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// The job's recorded memory is 300 bytes, of which the only device has 200. Its one thread saves the rest.
func TestNewLeaderKeepsAJobThatFitsByItsThreads(t *testing.T) {
	r, c := registeredSubmission(t)
	small := func(resident ...*internalv1.Resident) *Session {
		h := hello("a", resident...)
		h.CommandVersion, h.FreesWitness, h.Devices[0].MemoryBytes = fsm.CommandVersion, true, 200
		return r.open("a", "a", h)
	}
	s, plans := small(), costmodel.Plans{{HostBytes: []uint64{200, 300}}}
	if r.Admit(c, false) == nil {
		t.Fatal("the job was admitted without its plans")
	}
	r.CachePlans(c, plans)
	r.FitMemory(c, 250)
	if err := r.Admit(c, false); err != nil || c.MemoryBytes != 300 {
		t.Fatalf("the demand is %d: %v", c.MemoryBytes, err)
	}
	r.commit(c)
	g := r.granted(s)
	if g.PeakBytes != 200 {
		t.Errorf("the worker is to reserve %d bytes", g.PeakBytes)
	}

	r.listsPlans = true
	r.elect()
	r.PlansListed(one(t, take[ListPlans](r)), nil, io.EOF)
	s = small(resident(g))
	one(t, r.kept(s))
	r.PlansListed(one(t, take[ListPlans](r)), plans, nil)
	if e := one(t, told[scheduler.PlansKnown](r)); len(e.Jobs) != 1 || len(e.Plans) != 1 {
		t.Errorf("%+v", e)
	}
}

// registeredSubmission returns a job of a user's circuit that needs 300 bytes.
func registeredSubmission(t *testing.T) (*rig, *fsm.SubmitJob) {
	r := newRig(t)
	r.submitRegistered(1, false)
	first := r.state.LiveJobs()[0]
	r.commit(cancellation("job"))
	c := &fsm.SubmitJob{Tenant: "t", IdempotencyKey: "large", Statement: first.Statement, Demand: fsm.Demand{Cells: 1000, MemoryBytes: 300}}
	sp, _ := spec.Decode(c.Spec)
	sp.LogHeights = []int{21}
	c.Spec = sp.Encode()
	return r, c
}

func TestGPUIsGrantedAJobByItsFootprint(t *testing.T) {
	r, c := registeredSubmission(t)
	r.CachePlans(c, costmodel.Plans{{Use: costmodel.OnGPU, GPUBytes: 150, HostBytes: []uint64{400}}})
	join := func(gpuBytes, hostBytes uint64) *Session {
		h := hello("a")
		h.CommandVersion = fsm.CommandVersion
		h.Devices = []*internalv1.DeviceOffer{{Name: "a/0", Kind: "cuda:0", Threads: 1, MemoryBytes: 100, CardBytes: gpuBytes, HostBytes: hostBytes}}
		h.Devices[0].Supports = uint64(capability.GPU)
		return r.open("a", "a", h)
	}
	for name, offer := range map[string][2]uint64{"an older worker": {}, "a small card": {149, 800}, "a small host": {200, 399}} {
		join(offer[0], offer[1])
		if r.Admit(c, false) == nil {
			t.Fatalf("the job was admitted for %s", name)
		}
	}
	s := join(200, 800)
	if err := r.Admit(c, false); err != nil {
		t.Fatal(err)
	}
	r.commit(c)
	if g := r.granted(s); g.PeakBytes != 75 {
		t.Errorf("the worker is to reserve %d of 100 bytes for three quarters of its GPU", g.PeakBytes)
	}
}

func TestOnlyAnotherReleaseFormsItsOwnGroups(t *testing.T) {
	for version, want := range map[string]bool{"0.8.0": true, "0.9.0": false, "0.10.0": true} {
		r, h := newRig(t), hello("a")
		r.cfg.Version, h.Version, h.Build = "0.9.0", version, "other"
		r.open("a", "a", h)
		if e := one(t, told[scheduler.WorkerJoined](r)); e.OtherRelease != want {
			t.Errorf("%s: %t", version, e.OtherRelease)
		}
	}
}
