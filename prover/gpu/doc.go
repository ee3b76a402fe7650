// Package gpu runs the steps of a proof on a GPU, through CUDA or OpenCL (docs/operate/gpu.md). A Device
// implements shard.Accelerator, and its results are bit for bit the same as the CPU's results.
//
// Traces are copied to the GPU once. The low-degree extensions (LDEs), lookup columns, Merkle trees
// and FRI codewords are computed on the GPU and stay there, in column-major layout with rows in
// committed order. Only the results of steps are copied back. As a check, the CPU hashes samples of
// every Merkle tree again. A hiding proof has further checks (hiding_check.go), and a device passes a
// known-answer test before its first job of each scheme (scheme.go).
//
// The code of a step only queues work: kernels, and copies through pinned memory (transfer.go). Small
// inputs and results are copied in batches (batch.go). The host waits once, when the result of the step
// is asked for.
//
// The first error of a job is kept. Later calls do nothing, so the code within a step does not need
// to check for errors.
//
// The command line and a worker's device process use this package. No goroutine outlives a call. A
// Device runs one job at a time, and is not safe for concurrent use.
package gpu
