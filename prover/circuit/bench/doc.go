// Package bench contains the benchmark circuits fibonacci, poseidon2 and keccak-f. Their tables
// match Plonky3's tables constraint by constraint, so that both provers do the same work and can
// verify each other's proofs. A chain has no use for these proofs.
//
// The list of benchmarks in prover/circuit begins with Circuits, and the other benchmarks also have
// the type Benchmark. Permutation defines the columns and constraints of one Poseidon2 permutation.
// The hash tables of the circuit families are built on it too.
//
// A table matches a Plonky3 table if its constraints have the same values at every point, the same
// order and the same degrees. The folded quotient and its number of chunks are then the same. The
// way in which a value is computed may differ, and the expressions here share subexpressions where
// they can.
//
// Vector kernels generate the traces if the kernel set selected by prover/platform/kernels has them. They
// compute sixteen or eight Poseidon2 permutations at a time, column by column, and the bits and
// limbs of Keccak's lanes. The command internal/gen generates the assembly. Every kernel set
// produces the same trace.
//
// A trace generator that is given a number of workers starts at most that many goroutines. Each
// goroutine writes its own rows, and all end before the generator returns. The trace does not
// depend on the number of workers. Benchmark.FillOn runs the same tasks in the caller's loop.
package bench
