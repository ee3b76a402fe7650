package gpu

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/gpu/internal/driver"
)

// TestTimesComeFromTheDriver uses one kind of proof, because PoCL compiles slowly. The gate of the trial script times them all.
func TestTimesComeFromTheDriver(t *testing.T) {
	d := open(t)
	stopped := func() time.Time { return time.Time{} }
	timing, err := d.StartTiming(stopped(), stopped)
	must(t, err)
	var times Times
	must(t, timing.copies(&times))
	must(t, d.timedProofs()[0].Finish(10))
	permutations := slices.DeleteFunc(timing.kernels(), func(k KernelTime) bool { return k.Kernel != "permutations" })
	if times.Upload <= 0 || times.Download <= 0 || len(permutations) != 1 || permutations[0].Threads != 1<<8 || permutations[0].Rate <= 0 {
		t.Errorf("%+v, with the kernels %+v", times, timing.kernels())
	}
	fmt.Printf("gpu-times kernels=%d\n", len(timing.kernels()))
}

// steadyTimer is a driver on which every command takes a millisecond.
type steadyTimer struct {
	driver.Timer
	queued []time.Duration
}

func (s *steadyTimer) Wait() error { return nil }

func (s *steadyTimer) Launch(driver.Kernel, int, int, []driver.Arg) error {
	s.queued = append(s.queued, time.Millisecond)
	return nil
}

func (s *steadyTimer) Timings() (times []time.Duration, err error) {
	times, s.queued = s.queued, nil
	return times, nil
}

func TestRateIsThatOfTheLargestLaunches(t *testing.T) {
	const kernel, columns, layers, side = 1, 10, 9, 3
	watch := &stopwatch{Timer: new(steadyTimer), kernels: map[driver.Kernel]*kernelTally{kernel: {name: "evaluate"}}}
	for _, tiles := range []int{1, 4, 2, 4} {
		args := []driver.Arg{{Value: uint64(tiles * gpusize.Group)}, 7: {Value: layers}, 8: {Value: side}}
		must(t, watch.Launch(kernel, tiles, columns, args))
	}
	must(t, watch.Wait())
	want := KernelTime{
		Kernel: "evaluate", Launches: 4, TotalMS: 4, Threads: 4 * gpusize.Group * columns, LaunchMS: 1,
		Rate: 1000 * columns * 4 << (layers + side), Unit: "cells",
	}
	if got := (&Timing{watch: watch}).kernels(); len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
