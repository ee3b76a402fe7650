package proving

import (
	"errors"
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/shard"
)

// accelerate proves the witness on the accelerator.
func (p *Prepared) accelerate(k *Keys, chainID uint64, want [][]field.Elem, o Options) (*Made, error) {
	if o.Frugal {
		return nil, errors.New("proving: Frugal cannot be combined with an Accelerator")
	}
	return Accelerate(o, func(o Options) (*Made, error) {
		made, err := p.whole(k, chainID, want, o)
		return k.verified(o.Device, made, err)
	})
}

// Accelerate makes an attempt, which returns ErrFault if its proof is spoiled. The accelerator of the
// options is blamed for that only if the processor does better: a fault of the program must not cost a
// cluster its GPUs.
func Accelerate[T any](o Options, attempt func(Options) (T, error)) (none T, _ error) {
	made, spoiled := attempt(o)
	if o.Accelerator == nil || !errors.Is(spoiled, ErrFault) {
		return made, spoiled
	}
	o.Accelerator, o.Checked, o.Begin = nil, nil, nil
	if _, err := attempt(o); err != nil {
		return none, err
	}
	return none, blameAccelerator(spoiled)
}

// blameAccelerator is the error for a proof that an accelerator has spoiled.
func blameAccelerator(spoiled error) error {
	return fmt.Errorf("%w: the CPU made a valid proof of the same witness, but the GPU did not (%v)", shard.ErrWrong, spoiled)
}
