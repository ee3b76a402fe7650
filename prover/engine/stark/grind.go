package stark

import (
	"fmt"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/system/challenger"
)

// The labels of the proofs of work before the queries, and before the first challenge of a circuit with lookups.
const queryPoW, lookupPoW = "query-pow", "lookup-pow"

// leastSharedBits is the difficulty from which any other proof of work takes longer than the steps that share it.
const leastSharedBits = 16

// grind finds a proof of work, with the shards if they have other devices.
func (c *coordinator[T]) grind(label string, bits int) (field.Elem, error) {
	j := c.job
	live, ok := c.t.(*challenger.Live)
	if !ok {
		return c.t.Grind(label, bits, c.dev.Workers()), nil
	}
	step, shared := shard.StepOf[T]{Kind: shard.Grind}, bits > 0
	if label != queryPoW {
		// Before the first challenge, the transcript may end in the caller's bytes, which need not be whole words.
		step.Bits, shared = bits, j.Plan.Even && bits >= leastSharedBits && label != lookupPoW && len(live.Puzzle()) <= shard.MaxPuzzle
	}
	if !shared || !c.shared {
		return c.grindHere(live, label, bits)
	}
	for step.Batch = range j.BatchesOf(step.Bits) {
		step.Puzzle = live.Puzzle()
		results, err := c.step(true, step)
		if err != nil {
			return 0, err
		}
		for i, res := range results {
			if _, end := j.NoncesOf(step.Bits, step.Batch, i); res.Nonce == end {
				continue
			}
			if w := j.Sys.Ext.Base.FromUint(uint64(res.Nonce)); live.CheckWitness(label, bits, w) {
				return w, nil
			}
			return 0, fmt.Errorf("%w: nonce %d from shard %d is not a valid proof of work", ErrResult, res.Nonce, i)
		}
	}
	if j.Sys.Ext.Base.Modulus() > 1<<31 { // the shards have tried only a part of the field
		return c.grindHere(live, label, bits)
	}
	return 0, fmt.Errorf("%w: no shard found a proof of work", ErrResult)
}

// chunksPerStop is how many chunks of nonces each worker tries between two calls of Options.Stop.
const chunksPerStop = 64

// stoppedSearch is the panic that leaves a search for a proof of work.
type stoppedSearch struct{ err error }

// grindHere finds a proof of work on the coordinator's device. The search can take minutes, so it asks Options.Stop as it goes.
func (c *coordinator[T]) grindHere(live *challenger.Live, label string, bits int) (_ field.Elem, err error) {
	if c.stop == nil {
		return live.GrindOn(label, bits, c.dev.For), nil
	}
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case stoppedSearch:
			err = cause.err
		default:
			panic(cause)
		}
	}()
	batch := chunksPerStop * c.dev.Workers()
	return live.GrindOn(label, bits, func(n int, body func(from, to int)) {
		for first := 0; first < n; first += batch {
			if err := c.stop(); err != nil {
				panic(stoppedSearch{err}) // No worker is running, and the search holds no buffer.
			}
			c.dev.For(min(batch, n-first), func(from, to int) { body(first+from, first+to) })
		}
	}), nil
}
