package devices

import (
	"fmt"
	"slices"
	"testing"

	"rpp-node/cluster/worker"
	"rpp-node/prover/gpu"
)

func gpusOf(count int, bytes int64) (list []gpu.Info) {
	for i := range count {
		list = append(list, gpu.Info{Name: fmt.Sprint("cuda:", i), UUID: fmt.Sprint("GPU-", i), MemoryBytes: bytes})
	}
	return list
}

func TestNumberOfSlots(t *testing.T) {
	for _, c := range []struct {
		threads, configured int
		hostGiB, gpuGiB     int64
		want                int
	}{
		{2, 0, 64, 24, 1}, {6, 0, 64, 24, 3}, {64, 0, 64, 24, 4}, {64, 0, 6, 24, 2}, {64, 0, 64, 8, 3}, {64, 0, 64, 2, 1},
		{1, 8, 64, 80, 8}, {64, 1, 64, 24, 1}, {64, 8, 64, 4, 6},
	} {
		s := Share{Threads: c.threads, Memory: c.hostGiB << 30}
		if got := NewLayout("w", "cpu", s, gpusOf(1, c.gpuGiB<<30), c.configured).Count(); got != c.want {
			t.Errorf("%+v: %d slots", c, got)
		}
	}
	if got := NewLayout("w", "cpu", Share{Count: 1}, gpusOf(16, 80<<30), 8).Count(); got > worker.MaxDevices {
		t.Errorf("%d devices are more than a worker may have", got)
	}
}

func TestExclusiveGPUHasOneSlot(t *testing.T) {
	gpuInfos := gpusOf(2, 24<<30)
	gpuInfos[0].Exclusive = true
	for _, configured := range []int{0, 4} {
		if got := NewLayout("w", "cpu", Share{Threads: 8}, gpuInfos, configured).Count(); got != 1+4 {
			t.Errorf("%d slots configured: the two GPUs have %d slots", configured, got)
		}
	}
}

func TestSlotsKeepTheNamesAndTheLargestJobOfAGPU(t *testing.T) {
	s, gpuInfos := Share{Count: 1, Threads: 8, Memory: 32 << 30}, gpusOf(2, 24<<30)
	one, l := NewLayout("w", "cpu", s, gpuInfos, 1), NewLayout("w", "cpu", s, gpuInfos, 2)
	var kinds []string
	for i := range l.Count() {
		o := l.options(i, nil)
		kinds = append(kinds, o.Name+" "+o.Command[1])
		if want := []int64{0, 23 << 30, 23 << 30, 11520 << 20, 11520 << 20}[i]; o.GPUMemoryBytes != want {
			t.Errorf("%s offers %d bytes of its GPU, want %d", o.Name, o.GPUMemoryBytes, want)
		}
		if i < one.Count() {
			if before := one.options(i, nil); o.ProofPeakBytesMax != before.ProofPeakBytesMax || !slices.Equal(o.CPUCommand, before.CPUCommand) {
				t.Errorf("%s has changed from %+v to %+v", o.Name, before, o)
			}
		} else if first := l.options(i-len(gpuInfos), nil); o.SharedGPU != first.SharedGPU || 2*o.ProofPeakBytesMax > first.ProofPeakBytesMax || 2*o.MemoryBytes != s.Memory {
			t.Errorf("%s does not have half of %s: %+v", o.Name, first.Name, o)
		}
	}
	if want := []string{"w/0 cpu", "w/1 GPU-0", "w/2 GPU-1", "w/3 GPU-0", "w/4 GPU-1"}; !slices.Equal(kinds, want) {
		t.Errorf("%q, want %q", kinds, want)
	}
}
