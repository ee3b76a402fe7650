package usercircuit

import (
	"rpp-node/prover/engine/shard"
	goldilocks "rpp-node/prover/goldilocks/engine/shard"
)

// Accelerator is an engine.Options.Accelerator for the circuits of every field. Its own methods serve the 31-bit fields.
type Accelerator interface {
	shard.Accelerator
	Goldilocks() goldilocks.Accelerator
}

// accelerators has one accelerator for each width of an element.
type accelerators struct {
	shard.Accelerator
	goldilocks goldilocks.Accelerator
}

func (a accelerators) Goldilocks() goldilocks.Accelerator { return a.goldilocks }

// Refusal is shard.Refusal for every field.
func Refusal(err error) Accelerator {
	return accelerators{shard.Refusal{Err: err}, goldilocks.Refusal{Err: err}}
}

// Timed is shard.Timed for every field.
func Timed(a Accelerator, begin func() (end func())) Accelerator {
	return accelerators{shard.Timed{Accelerator: a, Begin: begin}, goldilocks.Timed{Accelerator: a.Goldilocks(), Begin: begin}}
}
