package proving

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/matrix"
)

// broken says where the witness breaks the circuit, once its proof has contradicted that.
// The proof has used the traces up, so they are made again: the same ones, unless it was
// the machine that broke them.
func (p *Prepared) broken(c *air.Circuit, contradiction error) error {
	traces, publics, err := p.Witness.Traces()
	if err != nil {
		return fmt.Errorf("%w: the first trace generation from the witness succeeded, but the second failed: %w", ErrFault, err)
	}
	defer putAll(traces)
	if err := c.Check(traces, publics); err != nil {
		return &InvalidWitness{Broken: true, Err: err}
	}
	return fmt.Errorf("%w: the witness satisfies the circuit, but %w", ErrFault, contradiction)
}

func putAll(traces []matrix.Matrix) {
	for _, t := range traces {
		t.Put()
	}
}
