// Package gpu does the steps of a proof on a GPU, through CUDA or OpenCL (docs/gpu.md). A Device is a
// shard.Accelerator, and its results are the processor's, bit for bit.
//
// Traces go to the device once. Extensions, lookup columns, trees and codewords are made and stay there,
// columns one after another and rows in committed order; only the results of steps come back. Samples of
// every tree are hashed again on the processor.
//
// The first error sticks to the job: later calls do nothing and read zeros, so that code between the
// beginning and the end of a step need not look.
//
// Called by the command line and by the process of a worker's device. No goroutines. A Device has one job
// at a time, and belongs to one goroutine at a time.
package gpu
