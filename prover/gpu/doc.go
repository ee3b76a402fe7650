// Package gpu runs the steps of proofs on a GPU, through CUDA or OpenCL (docs/operate/gpu.md). A Device is an
// accelerator for every field, and its results are bit for bit the same as the CPU's results.
//
// This package joins the layers that README.md describes: internal/hardware owns the GPU, and internal/steps and its copy for
// Goldilocks prove with it.
//
// The command line and a worker's device process use this package. No goroutine outlives a call. A
// Device runs one job at a time, and is not safe for concurrent use.
package gpu
