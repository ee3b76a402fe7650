package scheduler

import (
	"fmt"
	"testing"
	"time"

	"rpp-node/scheduler/costmodel"
)

// joinGPU adds the worker g, which has one GPU with these slots.
func (l *live) joinGPU(slots ...GPUMemory) {
	hello := WorkerJoined{Worker: "g"}
	for i, m := range slots {
		hello.Devices = append(hello.Devices, Device{
			ID: DeviceID(fmt.Sprint("g/", i)), Kind: "cuda:0", Threads: 1, MemoryBytes: min(m.GPUBytes/2, m.HostBytes/5*2), GPU: m,
		})
	}
	l.workers["g"] = &liveWorker{hello: hello}
	l.step(hello)
}

func gpuPlan(gpuBytes, hostBytes uint64) costmodel.Plans {
	return costmodel.Plans{{Use: costmodel.OnGPU, GPUBytes: gpuBytes, HostBytes: []uint64{hostBytes}}}
}

// wideJob has the memory of the Poseidon2 AIR with 2^20 rows.
func wideJob() JobAccepted {
	e := lengthy(1, "acme")
	e.Job.MemoryBytes = 20 << 30
	e.Job.Plans = gpuPlan(12<<30, 30<<30)
	return e
}

func TestGPUIsScheduledByItsFootprint(t *testing.T) {
	for slot, fits := range map[GPUMemory]bool{{12 << 30, 30 << 30}: true, {11 << 30, 64 << 30}: false, {23 << 30, 29 << 30}: false} {
		l := newLive(t, 0)
		l.joinGPU(slot)
		e := wideJob()
		if v := l.Admit(l.at, AdmissionRequest{Tenant: "acme", Class: e.Job.Class, MemoryBytes: e.Job.MemoryBytes, Plans: e.Job.Plans}); v.OK != fits {
			t.Errorf("%+v: %+v", slot, v)
		}
		l.step(e)
		if granted := len(l.workers["g"].parts) > 0; granted != fits {
			t.Errorf("%+v: granted is %v", slot, granted)
		}
	}
}

func TestNewLeaderUsesAGPUOnceItKnowsTheFootprint(t *testing.T) {
	l := newLive(t, 0)
	l.joinGPU(GPUMemory{23 << 30, 64 << 30})
	e := wideJob()
	known := PlansKnown{Jobs: []JobID{e.Job.ID}, Plans: e.Job.Plans}
	e.Job.Plans = nil
	e.Job.PlansPending = true
	l.step(e)
	if len(l.workers["g"].parts) > 0 {
		t.Fatal("the job is granted without a footprint")
	}
	l.step(known)
	l.wantMembers(1, 1)
}

func TestGPUJoinsAGroupByItsFootprint(t *testing.T) {
	l := newLive(t, 0)
	l.join("a", 32<<30)
	l.joinGPU(GPUMemory{13 << 30, 64 << 30})
	e := wideJob()
	e.Job.SplitProfile.BaseBytes = 8 << 30
	l.step(e)
	l.wantMembers(1, 2)
}

// The job takes less than half of the first slot, but the second slot has less than half of the GPU.
func TestJobBeyondASlotsShareGetsTheWholeGPU(t *testing.T) {
	l := newLive(t, 0)
	l.joinGPU(GPUMemory{8 << 30, 4 << 30}, GPUMemory{3 << 30, 2 << 30})
	e := wideJob()
	e.Job.Plans = gpuPlan(7<<29, 1<<30)
	l.step(e)
	l.wantMembers(1, 1)
	g := l.workers["g"]
	if p := g.parts[0]; p.Device != "g/0" || p.PeakBytes <= g.hello.Devices[1].MemoryBytes {
		t.Errorf("%s is granted %d bytes, for which the worker would not empty the other slot", p.Device, p.PeakBytes)
	}
}

func TestJobThatFitsAGPUIsNotTimedAsFrugal(t *testing.T) {
	predicted := func(onCPU costmodel.Plans) time.Duration {
		l := newLive(t, 0)
		l.joinGPU(GPUMemory{23 << 30, 64 << 30})
		e := wideJob()
		e.Job.Plans = append(onCPU, e.Job.Plans...)
		return l.step(e)[0].Predicted
	}
	if got, want := predicted(frugalPlans(19<<30, 1<<30, 1<<30)), predicted(nil); got != want {
		t.Errorf("the job is predicted to take %v, want %v", got, want)
	}
}
