package aggregate

import (
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
)

// The packages that declare these types are not public, so a program names the types through this package.
type (
	// Options say where a [Prover] computes. [CPUOptions] returns the usual value.
	Options = stark.Options
	// LeafFile is the proof file of a leaf.
	LeafFile = container.File
)

// CPUOptions returns the options for proofs on the given number of threads.
func CPUOptions(threads int) Options {
	return Options{Device: device.NewCPU(threads)}
}

// DecodeLeaf reads the proof file of a leaf. It does not verify the proof.
func DecodeLeaf(file []byte) (*LeafFile, error) {
	return container.Decode(file)
}
