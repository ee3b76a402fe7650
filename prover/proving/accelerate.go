package proving

import (
	"errors"
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/shard"
)

// accelerate proves the witness on the accelerator. That is blamed for a spoiled proof only if the
// processor does better: a fault of the program must not cost a cluster its GPUs.
func (p *Prepared) accelerate(k *Keys, chainID uint64, want [][]field.Elem, o Options) (*Made, error) {
	if o.Frugal {
		return nil, errors.New("proving: Frugal cannot be combined with an Accelerator")
	}
	made, spoiled := k.verified(p.whole(k, chainID, want, o))
	if !errors.Is(spoiled, ErrFault) {
		return made, spoiled
	}
	o.Accelerator, o.Checked, o.Begin = nil, nil, nil
	if _, err := k.verified(p.whole(k, chainID, want, o)); err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("%w: the CPU made a valid proof of the same witness, but the GPU did not (%v)", shard.ErrWrong, spoiled)
}
