// Package driver is the policy around the prove function of package stark. For one proof, it chooses the mode, uses a
// GPU and helpers, verifies the result, and decides what is to blame if there is no valid proof. The mode says
// whether the proof uses a GPU, is split among processes, or recomputes rows to save memory.
//
//   - Job describes a proof by its key and its Traces. Job.Prove makes the proof, and Job.Help takes part in it
//     from another process, as a helper.
//   - Traces is the owner of the traces. It supplies them for each attempt, takes them back, and states their memory.
//   - Policy holds the only rules that differ between built-in circuits, local users and tenants.
//   - Dimensions.Plans lists the ways to make a proof, each with its Mode, its kind of key and its memory. Cells
//     predicts the CPU time, in a unit of about one trace cell.
//   - A proving key holds the preprocessed columns. KeyPlan predicts its memory, and CompactKey trades time for less of
//     that memory. The participants of a proof share a key from NewDividedKey. A cosetWalk computes the commitment to
//     the preprocessed columns for NewCompactKey and CommitKey, and for an export to a client.
//
// Job.Prove verifies every proof to which a GPU or a helper has contributed. A GPU is blamed only if the CPU does
// better with the same witness, so that a bug or an invalid witness cannot cost a cluster its GPUs.
//
// Package engine calls the driver for users' circuits, and packages proving and aggregate call it for the built-in
// circuits. This package has no compatibility promise. It uses no clock and no files. No goroutine outlives a call,
// except that of an EarlyCommitment.
package driver
