package cli

import (
	"os"
	"slices"

	"github.com/alecthomas/kong"

	"rpp-node/prover/engine/admission"
)

// ProvingGCPercent keeps the Go heap near what is live. The large buffers of a proof lie outside of it (prover/platform/memory).
const ProvingGCPercent = 20

// DefaultGCPercent sets the target of the garbage collector, unless the user has set GOGC.
func DefaultGCPercent(percent int) {
	if os.Getenv("GOGC") == "" {
		admission.SetPace(percent)
	}
}

// PaceCollector sets the target of the garbage collector for the selected command. A command with a memory limit leaves
// little garbage from its start. Any other command may leave some MiB, so a short command never collects.
func PaceCollector(ctx *kong.Context) {
	limitsMemory := func(f *kong.Flag) bool { return f.Name == "memory-limit" && !f.Target.IsZero() }
	if slices.ContainsFunc(ctx.Flags(), limitsMemory) {
		DefaultGCPercent(ProvingGCPercent)
	} else if os.Getenv("GOGC") == "" {
		admission.AllowGarbage(ProvingGCPercent)
	}
}
