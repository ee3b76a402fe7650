// Package cuda is the driver for NVIDIA GPUs, from Pascal (sm_60) onwards. It needs the NVIDIA
// driver library but no CUDA toolkit, because the kernels are embedded as PTX.
//
// The generators of package steps write that PTX. Package hardware uses the driver.
// It starts no goroutines, but the driver library has its own threads.
package cuda
