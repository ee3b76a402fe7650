package steps

import (
	"cmp"
	"slices"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu/internal/hardware"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// Solve is challenger.Puzzle.Solve on the device, for a system's transcript.
func (d *Device) Solve(p challenger.Puzzle, s *system.System, bits int, from, to uint32) (uint32, error) {
	words, at, err := p.State(s.Challenger().Kind, s.Ext.Base)
	if err != nil {
		return 0, err
	}
	best := d.newWord(to)
	defer d.Free(best)
	h := transcriptHasher(s)
	d.kernelsOf(h).grind(grindArgs{
		items: int(to - from), best: best, state: hardware.ConstantsOf(words), at: at, first: int(from), mask: 1<<bits - 1, constants: h.constants,
	})
	nonce := d.download(best, 0, 1)
	d.wait()
	return uint32(nonce[0]), d.Err
}

// search is a range of nonces that have been tried, with the smallest that solves the puzzle, or else its end.
type search struct {
	puzzle          challenger.Puzzle
	bits            int
	from, to, nonce uint32
}

// launchNonces is how many nonces one launch tries: 2^18, which fill a large GPU, or half of the expected number
// if that is more. An easy puzzle gets only 16 times the expected number, which all but surely include a solution.
func launchNonces(bits int) uint32 { return 1 << max(min(bits+4, 18), bits-1) }

// grind returns the smallest solution among a shard's nonces of a batch, or their end. They are too few for a
// GPU, so it searches on, and answers the next batches from what it has found.
func (r *run[T]) grind(s *shard.StepOf[T], at int) (uint32, error) {
	bits, last := cmp.Or(s.Bits, r.job.Sys.FRI.QueryPoWBits), &r.searched
	from, to := r.job.NoncesOf(s.Bits, s.Batch, at)
	same := slices.Equal(last.puzzle, s.Puzzle) && last.bits == bits && last.from <= from
	if !same || to > last.to || from > last.nonce {
		end := to // no later batch will be asked for if an earlier shard has a solution
		if !same || last.nonce == last.to {
			end = max(to, min(from+launchNonces(bits), r.job.NonceEnd()))
		}
		nonce, err := r.Solve(s.Puzzle, r.job.Sys, bits, from, end)
		if err != nil {
			return 0, err
		}
		*last = search{s.Puzzle, bits, from, end, nonce}
	}
	return min(last.nonce, to), nil
}
