// Package driver is the policy around the prove function. For one proof, it chooses the mode, uses a GPU
// and helpers, verifies the result, and decides what is to blame if there is no valid proof.
//
//   - Job describes a proof by its key and its Traces. Job.Prove makes the proof, and Job.Help takes part in it
//     from another process.
//   - Traces is the owner of the traces. It supplies them for each attempt, takes them back, and states their memory.
//   - Policy holds the only rules that differ between built-in circuits, local users and tenants.
//   - Dimensions.Plans lists the ways to make a proof, each with its Mode, its kind of key and its memory. Cells predicts the work.
//   - KeyPlan predicts the memory of a key, and CompactKey trades time for less of that memory. The participants of
//     a proof share a key from NewDividedKey. These keys and the set-ups commit to their values with one cosetWalk.
//
// Job.Prove verifies every proof to which a GPU or a helper has contributed. A GPU is blamed only if the CPU
// does better with the same witness, so that a bug or a false witness cannot cost a cluster its GPUs.
//
// Package engine calls the driver for users' circuits, and packages proving and aggregate call it for the built-in
// circuits. This package is not promised. It uses no clock and no files, and no goroutine outlives a call.
package driver
