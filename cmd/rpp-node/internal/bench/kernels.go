package bench

import (
	"fmt"
	"io"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
)

// poseidon2Kernels names the CPU kernels that hash the leaves and the nodes of a Poseidon2 tree.
type poseidon2Kernels struct {
	Leaves string `json:"leaves"`
	Nodes  string `json:"nodes"`
}

// choosePoseidon2 makes the process choose its kernels now, so that they do not change during a timed proof.
// It returns nil for other trees.
func choosePoseidon2(f *field.Field, hash merkle.Kind) *poseidon2Kernels {
	if !hash.Algebraic() {
		return nil
	}
	return &poseidon2Kernels{Leaves: poseidon2.New(f, hash.LeafWidth()).Kernel(), Nodes: poseidon2.New(f, hash.NodeWidth()).Kernel()}
}

func (k *poseidon2Kernels) print(w io.Writer) {
	if k != nil {
		fmt.Fprintf(w, "Poseidon2 kernels of the CPU: %s for leaves, %s for nodes\n", k.Leaves, k.Nodes)
	}
}
