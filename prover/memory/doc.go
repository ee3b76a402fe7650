// Package memory holds the large buffers of a proof outside the garbage collector's heap:
// anonymous mappings, on huge pages where they pay (HugePages), so that gigabytes of traces
// are neither scanned nor kept alive by a late collection, and every buffer goes away at
// its last use.
//
// Fresh pages cost more than the arithmetic on a small matrix, so a buffer that is put
// back waits for the next Get that it fits. It never adds to the peak, unless Keep allows
// it: a Get that no waiting buffer fits gives all of them back to the system before it maps a
// new one.
//
// Extensions are made Ready before they are written: at its first use each page costs an
// exception.
//
// The program itself counts as memory of its process too: ReleaseProgram gives back what a
// proof does not run.
//
// Called by prover/matrix, prover/merkle/tree, prover/ntt and prover/proving. No goroutines; safe for
// concurrent use. A buffer must not be used after Put: unlike memory of the Go heap, it may
// be gone.
package memory
