package scheduler

import (
	"testing"

	"rpp-node/scheduler/costmodel"
)

// A GPU worker has no CPU device by default. If its GPU lacks Goldilocks, it proves such a job on its CPU, so the GPU's
// memory should not limit that job.
func TestGPUWorkerOffersItsMainMemoryToAJobForTheCPU(t *testing.T) {
	const goldilocks = 1 << 14
	l := newLive(t, 0)
	l.joinGPU(GPUMemory{GPUBytes: 23 << 30, HostBytes: 172 << 30})
	if v := l.Admit(l.at, AdmissionRequest{Tenant: "acme", Class: State, MemoryBytes: 20 << 30, Needs: goldilocks}); !v.OK {
		t.Errorf("a worker with 172 GiB for its device refuses a job of 20 GiB: %+v", v)
	}
}

// The worker must end the processes of its other slots for a job that exceeds their share of the main memory.
func TestJobForTheCPUSharesTheMainMemoryOfSlots(t *testing.T) {
	const goldilocks = 1 << 14
	for bytes, want := range map[uint64]struct{ granted, exclusive bool }{80 << 30: {true, false}, 90 << 30: {true, true}, 180 << 30: {}} {
		l := newLive(t, 0)
		l.joinGPU(GPUMemory{23 << 30, 172 << 30}, GPUMemory{11 << 30, 86 << 30})
		e := lengthy(1, "acme")
		e.Job.MemoryBytes = bytes
		e.Job.Needs = goldilocks
		l.step(e)
		g := l.workers["g"]
		granted := len(g.parts) > 0
		exclusive := granted && g.parts[0].PeakBytes > g.hello.Devices[1].MemoryBytes
		if granted != want.granted || exclusive != want.exclusive {
			t.Errorf("%d GiB: granted is %v, and exclusive is %v; want %+v", bytes>>30, granted, exclusive, want)
		}
	}
}

// During an upgrade, the leader has GPU plans for a job that only the GPUs of upgraded workers can prove.
func TestJobGoesOnlyToAGPUThatHasItsFeatures(t *testing.T) {
	const goldilocks = 1 << 14
	job := lengthy(1, "acme")
	job.Job.MemoryBytes = 20 << 30
	job.Job.Needs = goldilocks
	for _, upgraded := range []bool{false, true} {
		l := newLive(t, 0)
		job.Job.Plans = gpuPlan(6<<30, 20<<30)
		l.joinGPU(GPUMemory{GPUBytes: 23 << 30, HostBytes: 172 << 30})
		if upgraded {
			l.Scheduler.workers["g"].devices[0].features |= goldilocks
		}
		l.Step(l.at, job)
		j := l.jobs[job.Job.ID]
		if len(j.leases) != 1 {
			t.Fatalf("upgraded is %t: the job has %d leases", upgraded, len(j.leases))
		}
		if onGPU := j.choosePlan(j.leases[0].device).plan.Use == costmodel.OnGPU; onGPU != upgraded {
			t.Errorf("upgraded is %t, and the use of the GPU is %t", upgraded, onGPU)
		}
	}
}

// joinOpenCL adds a worker whose driver allows buffers of 4 GiB on a GPU with memory for two.
func (l *live) joinOpenCL(hostBytes uint64) {
	hello := joinOf("g", 1)
	hello.Devices[0].Kind = "opencl:0"
	hello.Devices[0].MemoryBytes = 4 << 30
	hello.Devices[0].GPU = GPUMemory{GPUBytes: 4 << 30, HostBytes: hostBytes}
	l.Step(l.at, hello)
}

func TestJobThatMayExceedABufferGoesToAGPUAsALastResort(t *testing.T) {
	large := lengthy(1, "acme")
	large.Job.MemoryBytes = 6 << 30
	for _, c := range []struct {
		gpuBytes, hostBytes uint64
		granted             bool
	}{{5 << 30, 64 << 30, true}, {5 << 30, 7 << 30, false}, {9 << 30, 64 << 30, false}} {
		l := newLive(t, 0)
		l.joinOpenCL(c.hostBytes)
		large.Job.Plans = gpuPlan(c.gpuBytes, 8<<30)
		l.Step(l.at, large)
		if granted := len(l.jobs[large.Job.ID].leases) > 0; granted != c.granted {
			t.Errorf("%+v: granted is %v", c, granted)
		}
	}

	large.Job.Plans = gpuPlan(5<<30, 8<<30)
	l := newLive(t, 0)
	l.joinOpenCL(64 << 30)
	cpu := joinOf("c", 1)
	cpu.Devices[0].MemoryBytes = 64 << 30
	l.Step(l.at, cpu)
	l.Step(l.at, large)
	if leases := l.jobs[large.Job.ID].leases; len(leases) != 1 || leases[0].device.isGPU {
		t.Error("the job is not on the CPU worker, which leaves the GPU free")
	}
}
