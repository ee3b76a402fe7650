//go:build !amd64

package poseidon2

// withoutIFMA has nothing to run, because only amd64 has IFMA kernels.
func withoutIFMA(func()) {}
