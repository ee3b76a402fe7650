package registered

import (
	"fmt"
	"runtime"
	"runtime/metrics"
	"slices"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// mostWholeBytes is the largest extension that CommitValues computes at once. Each further coset of a larger
// extension costs an interpolation, but no memory.
const mostWholeBytes = 8 << 20

// CommitValues computes the preprocessed commitment of a definition that has the values, on all workers of the device.
// It compares the result with the definition's commitment if there is one, and otherwise stores it in s.
//
// The error wraps a *engine.MemoryError if CommitBytes exceeds memoryLimit, where 0 means no limit. It is a
// *memory.ExhaustedError if the system refuses the memory.
func CommitValues(s *system.System, dev device.Device, memoryLimit int64) (err error) {
	if dev == nil {
		dev = new(device.CPU)
	}
	need := CommitBytes(s, dev.Workers())
	if !engine.Fits(need, memoryLimit) {
		return commitMemoryError{&engine.MemoryError{Need: need, Limit: memoryLimit}}
	}
	defer memory.Catch(&err)
	if engine.KeyBytes(s) <= mostWholeBytes {
		return commitWhole(s, dev)
	}
	const arenaBytes = 64 << 20
	if err := memory.Probe(need + arenaBytes); err != nil { // Go ends a program whose heap cannot grow.
		return err
	}
	afterCoset := func() {}
	most := need + arenaBytes + garbageBytes()
	if !engine.Fits(most, memoryLimit) || memory.Probe(most) != nil {
		afterCoset = runtime.GC
	}
	defer memory.Shed()
	return commitByCosets(s, dev, afterCoset)
}

// CommitBytes is the memory that CommitValues needs beside the values, on a device with so many workers.
func CommitBytes(s *system.System, workers int) int64 {
	if whole := engine.KeyBytes(s); whole <= mostWholeBytes {
		return whole
	}
	return engine.CommitKeyBytes(s, workers)
}

// garbageBytes is about the garbage that the Go heap may gather before the collector runs by itself. That depends on the
// rest of the program and on GOGC, and it grows with the cached constants.
func garbageBytes() int64 {
	samples := []metrics.Sample{{Name: "/gc/heap/goal:bytes"}, {Name: "/gc/gogc:percent"}}
	metrics.Read(samples)
	goal, percent := min(samples[0].Value.Uint64(), 1<<50), min(samples[1].Value.Uint64(), 1<<20)
	return int64(goal + percent*ntt.MaxConstantBytes/100)
}

func commitWhole(s *system.System, dev device.Device) error {
	k, err := engine.NewKey(s, dev)
	if err == nil {
		k.Release()
	}
	return err
}

func commitByCosets(s *system.System, dev device.Device, afterCoset func()) error {
	if !definition.HasValues(s) {
		return engine.ErrNoValues
	}
	computed := engine.CommitSystem(s, dev, afterCoset)
	if s.PrepCap == nil {
		s.PrepCap = computed
	}
	if !slices.Equal(s.PrepCap, computed) {
		return engine.ErrCommitment
	}
	return nil
}

// commitMemoryError words a lack of memory for a commitment instead of a proof.
type commitMemoryError struct{ cause *engine.MemoryError }

func (e commitMemoryError) Error() string {
	return fmt.Sprintf("the commitment to the preprocessed columns needs %d MiB, but the limit is %d MiB; "+
		"give the process more memory, or use fewer threads or shorter tables", engine.Mebibytes(e.cause.Need), e.cause.Limit>>20)
}

func (e commitMemoryError) Unwrap() error { return e.cause }
