// Package proving makes a proof file from a spec, a witness and a key, and verifies a proof file
// against a spec. A spec is the exact description of what must be proved.
//
//   - Prepare decodes a witness and identifies its family and variant.
//   - Make proves what a spec requests. It rejects a witness that the spec does not name, a witness
//     that violates a constraint (InvalidWitness), public values that differ from the spec, and a
//     proof that would not fit in memory even in frugal mode.
//   - Judge accepts a proof file only if each of its fields matches the spec and the verifier
//     accepts the proof. The file has no influence on how it is verified.
//   - Predict estimates the cost of a spec before proving.
//   - Help runs a helper when several processes make one proof. It is the counterpart of
//     Options.Helpers.
//   - Custom proves a user's own circuit, and Order is such a proof as a job of a cluster.
//
// The package only converts its arguments for the packages family and engine. The rules for modes, GPUs,
// helpers and blame are in package driver.
//
// It uses no clock and no files. A caller that measures the stages is notified of each stage.
// Options.MemoryLimit sets the heap limit of the whole process, and Options.KeepMemory sets the pace
// of its garbage collector, so a process makes one proof at a time. Kernels run on the device's workers.
// No goroutine outlives a call.
package proving
