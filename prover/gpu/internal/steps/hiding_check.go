package steps

import (
	"fmt"
	"slices"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// A hiding proof must have exactly the CPU's bytes. A lost mask reveals the witness, and any other difference lets a
// second attempt open the same masks at other points. The verifier leaves these choices to the prover, so each
// has its own check:
//
//   - The traces, masks and salts are recovered from the hashed rows, and compared with the CPU's (checkInputs).
//     Given these inputs, the constraints determine the lookup columns and the quotient.
//   - Hashes that no query opens are computed twice (hashAgain), and sampled by the CPU (audit).
//   - A wrong cell that no query opens raises the degree of FRI's last codeword, which package stark checks.
//   - The CPU finds the proof of work, because it cannot check that a nonce is the smallest in less time.
//
// If the CPU takes over before these checks, package shard compares the GPU's trees with the CPU's trees.
// BenchmarkMaskCheck measures the cost for the host.

// maskKey names the masks of one purpose for one matrix of a commitment.
type maskKey struct {
	purpose mask.Purpose
	round   system.RoundKind
	mat     int
}

// checkInputs checks each commitment of a hiding proof once. It precedes every step from Open on, when all commitments
// have been hashed. Shards move between participants, so any of these steps may be the first that the GPU sees.
func (r *run[T]) checkInputs() {
	for _, round := range r.job.Rounds {
		c := r.commitments[round.Kind]
		if c == nil || c.checked || !r.job.Sys.Hides() || round.Kind == system.Preprocessed {
			continue
		}
		for mat, v := range c.mats {
			if v.width > 0 {
				r.checkMatrix(v, round.Kind, mat)
			}
		}
		c.checked = true
	}
}

// checkMatrix undoes the extension of a committed matrix in a copy, and compares the result with the uploads. It
// would not be enough to check the uploads on arrival, because a faulty NTT can lose the masks and nothing else.
// It copies a band of columns at a time, to save memory.
func (r *run[T]) checkMatrix(committed view, k system.RoundKind, mat int) {
	m := &r.job.Round(k).Mats[mat]
	if salt := gpusize.SaltOf(r.job, k); salt > 0 {
		r.expect(fmt.Sprint("the salts of table ", m.Table), committed.columns(m.Width, m.Width+salt), ntt.Reversed, r.shipped[maskKey{mask.Salts, k, mat}])
	}
	var trace checksum
	if k == system.Main { // another trace, such as zeros, may satisfy the constraints too
		trace = r.hostChecksum(r.traces[m.Table], r.job.Renewal.Of(m.Table)...)
	}
	if k == system.Quotient && m.Chunk == 0 {
		r.beginMaskSum(1<<m.LogHeight/2, m.Width)
	} else if k == system.Quotient && r.isLastChunk(mat) {
		defer r.Free(r.maskSum.buffer)
	}
	columns := gpusize.BandColumns(m.LogHeight, m.Width, r.stripCells)
	copied := r.newColumns(1<<m.LogHeight, columns)
	defer r.Free(copied.buffer)
	for from := 0; from < m.Width; from += columns {
		v := copied.columns(0, min(columns, m.Width-from))
		r.arrange(v, committed.rows(0, v.height).columns(from, from+v.width), 0)
		r.checkBand(v, from, k, mat, trace)
	}
}

// checkBand is checkMatrix for a copy of a band of the matrix's first coset, from column left on. For a matrix of the main
// round, trace is the checksum of its trace.
func (r *run[T]) checkBand(v view, left int, k system.RoundKind, mat int, trace checksum) {
	f, m := r.x.Base, &r.job.Round(k).Mats[mat]
	n, plain := v.height/2, m.Width-r.job.Sys.RandomColumns(k)
	shipped := func(p mask.Purpose) checksum { return r.shipped[maskKey{p, k, mat}] }
	// expect checks those of the matrix's columns [from, to) that lie in the band. want is the checksum of them all.
	expect := func(what string, rows view, from, to int, in ntt.Order, want checksum) {
		if start, end := max(from, left), min(to, left+v.width); start < end {
			r.expect(fmt.Sprintf("the %s of table %d", what, m.Table), rows.columns(start-left, end-left), in, want.columns(to-from, start-from, end-from))
		}
	}
	first := f.One() // the point of the first value
	if k == system.Quotient {
		first = r.chunkShift(m)
	}
	r.extend(v, m.LogHeight, f.Mul(first, f.Inv(f.Generator())))
	if k == system.Random {
		expect("random polynomials", v, 0, m.Width, ntt.Natural, shipped(mask.Polynomial))
		return
	}
	low, high := v.rows(0, n), v.rows(n, 2*n)
	if k == system.Main {
		expect("trace cells", low, 0, plain, ntt.Natural, trace)
	}
	expect("random columns", low, plain, m.Width, ntt.Natural, shipped(mask.Columns))
	if k != system.Quotient {
		expect("random rows", high, 0, m.Width, ntt.Natural, shipped(mask.Rows))
		return
	}
	// The upper N coefficients of q + ((X/s)^N - 1)·t are those of t/s^N.
	r.extend(v, m.LogHeight, f.Inv(first))
	r.interpolate(v)
	r.scale(high, f.Mul(f.Exp(first, uint64(n)), f.Inv(f.FromUint(uint64(v.height)))), f.One())
	sum := r.maskSum.columns(left, left+v.width)
	if m.Chunk > 0 {
		r.subtractTwice(sum, high)
	}
	if !r.isLastChunk(mat) {
		expect("quotient masks", high, 0, m.Width, ntt.Reversed, shipped(mask.Quotient))
		return
	}
	// The host has not seen the last chunk's mask. It is right if the masks after the first add up to the negated first.
	// The sum is doubled and halved, because a fault that recurs would cancel if the check repeated the steps of chunkMask.
	r.scale(sum, f.Inv(f.FromUint(2)), f.One())
	expect("quotient masks", sum, 0, m.Width, ntt.Reversed, r.shipped[maskKey{mask.Quotient, k, mat - m.Chunk}])
}

// expect fails the job at the next wait, unless the view has the given checksum.
func (r *run[T]) expect(what string, v view, in ntt.Order, want checksum) {
	got := r.deviceChecksum(v, in, len(want)/field.ElemWords)
	r.then(func() {
		if !slices.Equal(got, want) {
			r.Err = fmt.Errorf("%w: %s were lost or changed, so the proof might not hide the witness", shard.ErrWrong, what)
		}
	})
}

// hashAgain builds a subtree a second time, in another buffer, and fails the job if the top differs. That buffer
// starts with ones and the first with zeros, so a node that is skipped both times also makes a difference.
func (r *run[T]) hashAgain(t *subtree, id shard.TreeID, stop int) {
	nodes := r.newNodes(t.leaves, 1)
	defer r.Free(nodes.buffer)
	top := r.hashLevels(nodes, t, id, stop)
	r.then(func() {
		if !slices.Equal(digests(top), t.top) {
			r.Err = fmt.Errorf("%w: two computations of a Merkle tree with %d leaves differ", shard.ErrWrong, t.leaves)
		}
	})
}
