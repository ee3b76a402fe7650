package gpus

import (
	"slices"
	"strings"

	"rpp-node/prover/gpu"
)

// DefaultNames names the devices that are used when the configuration names none. It leaves out emulations, which are
// slower than the CPU's own kernels, and it takes each GPU once. It takes an integrated GPU only if the list has
// no other GPU and is complete, which it is not if a driver has failed.
func DefaultNames(all []gpu.Info, complete bool) (names []string) {
	all = slices.DeleteFunc(slices.Clone(all), func(i gpu.Info) bool { return i.Emulated || i.Unsupported != "" })
	integrated := complete && !slices.ContainsFunc(all, func(i gpu.Info) bool { return !i.Integrated })
	for at, i := range all {
		if (integrated || !i.Integrated) && !slices.ContainsFunc(all[:at], func(j gpu.Info) bool { return Same(i, j) }) {
			names = append(names, i.Name)
		}
	}
	return names
}

// Same reports whether two devices are one physical GPU. Two OpenCL platforms may give a GPU different UUIDs, and the
// MIG instances of one GPU, which are separate CUDA devices, have the same PCI address.
func Same(a, b gpu.Info) bool {
	if isCUDA(a) && isCUDA(b) || a.PCI == "" || b.PCI == "" {
		return a.UUID != "" && a.UUID == b.UUID
	}
	return a.PCI == b.PCI
}

// Handle returns the name under which other processes open a GPU. For CUDA it is the UUID, because the
// numbers of the GPUs change when one of them fails.
func Handle(i gpu.Info) string {
	if isCUDA(i) && i.UUID != "" {
		return i.UUID
	}
	return i.Name
}

func isCUDA(i gpu.Info) bool { return strings.HasPrefix(i.Name, "cuda") }
