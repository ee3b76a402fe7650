package gpu

import (
	"testing"
	"time"

	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/merkle"
)

// TestTimesComeFromTheDriver uses one program, because PoCL compiles slowly. The gate of the trial script times them all.
func TestTimesComeFromTheDriver(t *testing.T) {
	d := open(t)
	stopped := func() time.Time { return time.Time{} }
	timing, err := d.StartTiming(stopped(), stopped)
	must(t, err)
	var times Times
	must(t, timing.copies(&times))
	must(t, d.checkPermutations(field.KoalaBear4, 8, 1, 0))
	if times.Upload <= 0 || times.Download <= 0 || len(timing.kernels()) == 0 {
		t.Errorf("%+v, with the kernels %+v", times, timing.kernels())
	}
	for _, k := range timing.kernels() {
		if k.Kernel == "permutations" && (k.Threads != 1<<8 || k.Rate <= 0) {
			t.Errorf("%+v", k)
		}
	}
}

// No emulation reaches the largest size, so the prover's own prediction must show that a GPU takes these proofs.
func TestLargestTimedProofsFit(t *testing.T) {
	exams, err := usersExams(field.KoalaBear)
	must(t, err)
	for _, e := range []*exam{exams[0], standardExam(field.KoalaBear5, merkle.Keccak)} {
		k, _, err := e.setTall(timedLogRowsMax)
		must(t, err)
		must(t, k.Sys.CheckHeights(e.logs))
		must(t, capability.GPU.Check(capability.Needs(k.Sys)))
		need := gpusize.Footprint(shard.NewJob(k.Sys, nil, shard.NewPrograms(k.Sys), e.logs, nil, e.plan))
		if need > timedRowBytes<<timedLogRowsMax {
			t.Errorf("%s needs %d bytes for a row, but the limit is %d", e.name(), need>>timedLogRowsMax, timedRowBytes)
		}
		k.Release()
	}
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
	const kernel, columns = 1, 10
	watch := &stopwatch{Timer: new(steadyTimer), kernels: map[driver.Kernel]*kernelTally{kernel: {name: "evaluate"}}}
	for _, tiles := range []int{1, 4, 2, 4} {
		must(t, watch.Launch(kernel, tiles, columns, []driver.Arg{{Value: uint64(tiles * source.Group)}}))
	}
	must(t, watch.Wait())
	want := KernelTime{
		Kernel: "evaluate", Launches: 4, TotalMS: 4, Threads: 4 * source.Group * columns, LaunchMS: 1,
		Rate: 1000 * columns * 4 << source.TileBits, Unit: "cells",
	}
	if got := (&Timing{watch: watch}).kernels(); len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
