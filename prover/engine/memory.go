//width:any

package engine

import (
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
)

// CheckMemory returns a *MemoryError if work that needs so many bytes exceeds the limit. It compares
// whole mebibytes, as the error prints them. A limit of 0 means no limit.
func CheckMemory(need, limit int64) error {
	if !Fits(need, limit) {
		return &MemoryError{need, limit}
	}
	return nil
}

// SystemLimit returns a limit that excludes the plans for which the operating system would refuse memory, for example because of
// 'ulimit -v'. The limit is 0 if no plan is excluded. If all are, there is also a *memory.ExhaustedError. The process already
// has heldBytes of each plan's memory. Callers ask in advance, because Go ends a program whose heap cannot grow.
func SystemLimit(plans ProvingPlans, heldBytes int64) (limit int64, err error) {
	const arenaBytes = 64 << 20 // the step in which the Go heap takes address space
	for i, p := range plans {
		more := p.Footprint.Peak - heldBytes
		err = memory.Probe(more + min(more, arenaBytes))
		if err != nil {
			continue
		}
		if i > 0 {
			limit = Mebibytes(p.Footprint.Peak) << 20
		}
		return limit, nil
	}
	return 1, err
}

// Admit refuses a proof that exceeds the limit, and otherwise frees memory for the proof. A limit of 0 means no limit.
// keep is Options.KeepMemory. The caller calls the result when a stage begins, so that the Go heap stays within
// the part of the limit that the stage's mappings leave.
func Admit(f stark.Footprint, limit int64, keep bool) (begin func(stark.Stage), err error) {
	if err := CheckMemory(f.Peak, limit); err != nil {
		return nil, err
	}
	if keep {
		return admission.Retain(f, limit), nil
	}
	return admission.Minimize(f, limit), nil
}
