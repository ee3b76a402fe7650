// Package source has the kernels for GPUs, in a subset of OpenCL C 1.2, and puts the prover's own
// constants before them.
//
// Items of a kernel share nothing: there is no local memory and no barrier, and the one atomic operation
// is a minimum. So no result depends on the order in which they run. Arguments are buffers and 32-bit words.
//
// Called by prover/gpu and by the generator of PTX. No goroutines.
package source
