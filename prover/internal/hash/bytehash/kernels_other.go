//go:build !amd64

package bytehash

func (Hash) kernel(int) kernel { return library }

// Only groups call the functions below, and no group uses the library.

const noKernels = "bytehash: this architecture has no kernels"

func (kernel) gather(_, _ []uint32, _, _ int) { panic(noKernels) }

func (kernel) compressBLAKE3(_ []uint32, _ *chains, _ []uint32, _, _, _ int, _, _ uint32, _ int) {
	panic(noKernels)
}

func (kernel) compressSHA256(_ []uint32, _ *chains, _ []uint32, _, _ int, _ *schedule) {
	panic(noKernels)
}
