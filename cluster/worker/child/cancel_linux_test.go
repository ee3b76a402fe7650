package child

import (
	"context"
	"errors"
	"testing"
	"time"

	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/platform/testenv"
)

// The worker answers the claim of the first task only after the second task has made its own claim.
func TestTaskCancelledWhileItWaitsForItsWitnessKeepsItsProcess(t *testing.T) {
	r := open(t, func(o *Options) { o.stopTimeout = time.Hour })
	pid := r.PID()
	whole, want := circuitTask(t)
	first, second := groupTaskInFile(t, whole, device.Coordinates, newSilentLink()), groupTaskInFile(t, whole, device.Coordinates, newScriptedLink(nil))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	claimedAgain := make(chan struct{})
	first.HandOverWitness = func(worker.OwnedWitness) {
		cancel()
		<-claimedAgain
	}
	second.HandOverWitness = func(c worker.OwnedWitness) {
		close(claimedAgain)
		waiting, stop := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer stop()
		if _, err := c.Recover(waiting, 0); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the device has taken the witness over before the worker has yielded it: %v", err)
		}
	}
	if _, err := r.Run(ctx, first, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("the task has ended with %v, want its cancellation", err)
	}
	r.proveCircuit(t, second, want)
	r.wantProcess(t, pid)
}

func TestExclusiveTaskEndsOtherSlotsOnlyIfItNeedsTheirMemory(t *testing.T) {
	testenv.NeedLinux(t, "the size of a process")
	const gpuBytes = 1 << 30
	for name, c := range map[string]struct {
		peakBytes, hostBytes int64
		kept                 bool
	}{
		"half of the GPU":         {gpuBytes / 2, 64 << 30, true},
		"nearly the whole GPU":    {gpuBytes - gpuBytes/20, 64 << 30, false},
		"half of a small machine": {gpuBytes / 2, 1 << 20, false},
	} {
		sharedGPU := newTestedGPU()
		first, second := sharedGPU.slot(t), sharedGPU.slot(t)
		first.o.ProofPeakBytesMax, first.o.MemoryBytes, first.o.ContextFraction = gpuBytes, c.hostBytes, 0.05
		second.o.stopTimeout = time.Hour
		pid, large := second.PID(), *small(t)
		large.task.Exclusive, large.task.PeakBytes = true, c.peakBytes
		first.proves(t, &large)
		if kept := second.PID() == pid; kept != c.kept || !second.hasNoted(trimmedSuffix) || !second.provesOnGPU(t) {
			t.Errorf("%s: the other slot has kept its process: %v; freed its buffers: %v", name, kept, second.hasNoted(trimmedSuffix))
		}
	}
}
