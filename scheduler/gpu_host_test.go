package scheduler

import "testing"

// A GPU worker has no CPU device by default. It proves a Goldilocks job on its CPU, so the card's size should not limit that job.
func TestGPUWorkerOffersItsMainMemoryToAJobForTheCPU(t *testing.T) {
	const goldilocks = 1 << 14
	l := newLive(t, 0)
	l.joinGPU(GPUMemory{CardBytes: 23 << 30, HostBytes: 172 << 30})
	if v := l.Admit(l.at, Ask{Tenant: "acme", Class: State, MemoryBytes: 20 << 30, Needs: goldilocks}); !v.OK {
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
