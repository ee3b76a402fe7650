package proving

import (
	"rpp-node/prover/driver"
	"rpp-node/prover/driver/admission"
	"rpp-node/prover/engine"
	"rpp-node/prover/stark"
)

// Mebibytes converts bytes to MiB. It rounds up, so that the result is enough as a limit.
func Mebibytes(bytes int64) int64 { return driver.Mebibytes(bytes) }

// CheckMemory returns a *MemoryError if work that needs so many bytes exceeds the limit. It compares
// whole mebibytes, as the error prints them. A limit of 0 means no limit.
func CheckMemory(need, limit int64) error {
	return engine.CheckMemory(need, limit)
}

// Admit refuses a proof that does not fit the limit, 0 for none, and frees memory for one
// that does. It returns a function to be told when a stage begins, which has the collector
// keep the Go heap within what the stage's mappings leave of the limit.
func Admit(f stark.Footprint, limit int64) (begin func(stark.Stage), err error) {
	return engine.Admit(f, limit, false)
}

// KeptPeak is the memory of a process that proves an Order alone with Options.KeepMemory. The footprint is that of the proof.
func KeptPeak(f stark.Footprint) int64 { return admission.KeptPeak(f) }
