// Package steps runs the steps of a proof on a GPU. A Device implements shard.Accelerator, and its results are bit for
// bit the same as the CPU's results. The package has a generated copy for Goldilocks, in internal/goldilocks.
//
// Traces are copied to the GPU once. The low-degree extensions (LDEs), lookup columns, Merkle trees
// and FRI codewords are computed on the GPU and stay there, in column-major layout with rows in
// committed order. Only the results of steps are copied back. As a check, the CPU hashes samples of
// every Merkle tree again. A hiding proof has further checks (hiding_check.go), and a device passes a
// known-answer test before its first job of each scheme (scheme.go).
//
// The code of a step only queues work, through the typed launchers of launchers.go. The host waits once, when the
// result of the step is asked for. Sizes count cells, each of which holds one element of the base field.
//
// No goroutine outlives a call. A Device runs one job at a time, and is not safe for concurrent use.
package steps

// The launchers are copied too, and the PTX needs both instances.
//go:generate go -C ../source run ./internal/gen
//go:generate go run rpp-node/prover/goldilocks/internal/gen gpu/internal/steps
//go:generate go -C ../cuda run ./internal/gen
