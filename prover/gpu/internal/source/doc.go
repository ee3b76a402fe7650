// Package source contains the source code of the GPU kernels, in a subset of OpenCL C 1.2. The files *.cl have the
// kernels, and each serves every field. The files *.h have the arithmetic of the fields and the hashes. The package knows
// no field itself: package steps chooses the files of a program, and prepends their constants.
//
// The NTTs and the transpose exchange elements within a group through shared memory, between barriers. A
// kernel has at most 24 KiB of shared memory, and OpenCL 1.2 guarantees 32 KiB. Groups are independent,
// and the only atomic operation is a minimum. No result therefore depends on the order in which the work
// items run; 'make gate-gpu-races' checks this.
//
// The command internal/gen writes the kernels' launchers. The package starts no goroutines.
package source
