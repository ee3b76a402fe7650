// Package engine is the one way into the prover, for every kind of circuit. For one proof, it chooses the mode, uses a
// GPU and helpers, verifies the result, and decides what is to blame if there is no valid proof. The mode says
// whether the proof uses a GPU, is split among processes, or recomputes rows to save memory.
//
// A caller proceeds in three steps:
//
//  1. It chooses a plan that fits its memory. Dimensions holds the sizes on which a proof's memory depends, and
//     Dimensions.Plans lists the ways to make the proof, each with its Mode, its kind of proving key and its memory.
//     Cells predicts the work, from which the caller can estimate the time. A caller may leave the choice of
//     the mode to the Job, which then keeps the process within Options.MemoryLimit.
//  2. It builds the Key, which holds the circuit's preprocessed columns. An ordinary key stores their whole
//     low-degree extension (LDE). A CompactKey stores part of it, and recomputes other rows on demand. A divided key
//     (NewDividedKey) starts with only the columns' values, and each process of a split proof extends its own part.
//     KeyPlan predicts a key's memory.
//  3. It puts the key and the traces in a Job, and calls Job.Prove. The other processes of a split proof, the helpers,
//     call Job.Help.
//
// If an attempt (one run of the prover) gives no valid proof, Job.Prove may check the witness or prove again to find
// the cause. The job's Policy decides that, by whether the circuit is built in, a local user's or a tenant's. An
// attempt may overwrite the traces to save memory, so the Job asks their owner, a Traces, each time that it needs them.
//
// Job.Prove verifies every proof to which a GPU or a helper has contributed. A GPU is blamed only if the CPU does
// better with the same witness, so that a bug or an invalid witness cannot cost a cluster its GPUs.
//
// The Rust crate's pipe, the commands, a worker's devices and the packages p3, family and aggregate all prove through
// this package, with the same Options for the 31-bit fields and Goldilocks. It imports no built-in circuit, and uses no
// clock and no files. Admit and a Job without a plan set the heap limit of the whole process. No goroutine outlives a
// call, except that of an EarlyCommitment, which commits to the traces while the caller is still loading the circuit.
package engine
