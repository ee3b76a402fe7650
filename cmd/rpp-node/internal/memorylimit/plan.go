package memorylimit

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/engine/stark/footprint"
	"rpp-node/prover/platform/memory"
)

// ChoosePlan returns the first plan that fits --memory-limit and this machine. If memory has ruled a faster plan out, it
// writes a note, unless notes is nil. The process already holds heldBytes of the proof's inputs.
func ChoosePlan(plans engine.ProvingPlans, limit cli.ByteSize, heldBytes int64, notes io.Writer) (engine.ProvingPlan, error) {
	granted, refusal := engine.SystemLimit(plans, footprint.ProcessBytes+heldBytes)
	plan := plans.Choose(int64(limit), host.TotalMemory(), host.AvailableMemory(), granted)
	need := plan.Footprint.Peak
	err := cmp.Or(CheckMachine(need), Explain(engine.CheckMemory(need, int64(limit))), refusal)
	if err == nil && plan.Notice != "" && notes != nil {
		fmt.Fprintf(notes, "note: %s\n", plan.Notice)
	}
	return plan, err
}

// Effective returns the limit under which a proof runs, or 0 for none. Without --memory-limit, the machine is the limit if
// it could not hold a process that releases nothing.
func Effective(plan engine.ProvingPlan, limit cli.ByteSize) int64 {
	if limit != 0 {
		return int64(limit)
	}
	return limitOfMachine(plan.Footprint, host.UsableMemory(), memory.Probe)
}

// limitOfMachine is Effective for a machine with so many usable bytes, or 0 if they are unknown.
func limitOfMachine(f stark.Footprint, usableBytes int64, probe func(bytes int64) error) int64 {
	const arenaBytes = 64 << 20 // the step in which the Go heap takes address space
	least, unlimited := engine.Mebibytes(f.Peak)<<20, admission.UnlimitedPeak(f)
	switch {
	case probe(unlimited+arenaBytes) != nil:
		return least
	case usableBytes != 0 && usableBytes < unlimited:
		return max(least, usableBytes)
	}
	return 0
}

// Explain adds to the error of a proof that does not fit how to make it fit.
func Explain(err error) error {
	var m *engine.MemoryError
	if errors.As(err, &m) {
		return fmt.Errorf("--memory-limit: %w; raise the limit, or use fewer --threads or a smaller circuit", err)
	}
	return err
}

// CheckMachine refuses work that needs more memory than the machine or its container has.
func CheckMachine(need int64) error {
	return ExplainMachine(engine.CheckMemory(need, host.TotalMemory()))
}

// ExplainMachine adds the remedy to a *engine.MemoryError whose limit is the machine's memory.
func ExplainMachine(err error) error {
	if _, ok := errors.AsType[*engine.MemoryError](err); ok {
		return fmt.Errorf("%w, which is all the memory of this machine; use a larger machine, or a smaller circuit", err)
	}
	return err
}
