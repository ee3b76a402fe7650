package shard

import (
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system/fri"
)

// This file computes FRI's folding rounds for single shards. A shard is a range of the committed rows, and each
// participant of a proof has some of the shards.
//
// A codeword is in bit-reversed order, so the 2^logArity values that fold into one are adjacent, and a shard needs no
// values of other shards. The inputs of FRI are the reduced openings (reduce.go), one for each matrix height. The
// tallest input is the first codeword. A shorter input is added ("rolled in") when the folded codeword reaches its
// length.

// CodewordRowsOf lays a codeword out as the matrix that a folding round commits to: rows
// of 2^logArity neighbours, each element as its D coefficients. If T has exactly D coefficients, the codeword already
// has that layout, and the matrix aliases it.
func CodewordRowsOf[T field.Element](x field.Arithmetic[T], codeword []T, logArity int) matrix.Matrix {
	return codewordRows(tree.Sequential, x, codeword, logArity)
}

func codewordRows[T field.Element](each tree.For, x field.Arithmetic[T], codeword []T, logArity int) matrix.Matrix {
	if x.D == field.Stride[T]() {
		return matrix.Matrix{Width: x.D << logArity, Values: field.Flatten(codeword)}
	}
	m := matrix.New(len(codeword)>>logArity, x.D<<logArity)
	packCoefficients(each, m.Values, codeword, x.D)
	return m
}

// packCoefficients copies the first d coefficients of each value to dst.
func packCoefficients[T field.Element](each tree.For, dst []field.Elem, values []T, d int) {
	parallel.Blocks(each, len(values), copyValuesPerTask, func(from, to int) {
		if d == field.Stride[T]() {
			copy(dst[from*d:], field.Flatten(values[from:to]))
			return
		}
		for i := from; i < to; i++ {
			packed := dst[i*d:][:d]
			for k, part := range field.Parts(&values[i])[:d] { // A call of copy would cost more than these few words.
				packed[k] = part
			}
		}
	})
}

// FoldWordOf folds a contiguous part of a codeword that has 2^log values in all. from is the index of the first result
// within the whole folded codeword.
func FoldWordOf[T field.Element](dev device.Device, x field.Arithmetic[T], codeword []T, log, logArity, from int, beta T) []T {
	out := make([]T, len(codeword)>>logArity)
	folder := fri.NewFolderOf(x, log, logArity, beta)
	parallel.Blocks(dev.For, len(out), foldRowsPerTask, func(a, b int) {
		folder.FoldRows(out[a:b], codeword[a<<logArity:b<<logArity], from+a)
	})
	return out
}

// RollInOf adds β^(2^logArity) times an input to a folded codeword.
func RollInOf[T field.Element](x field.Arithmetic[T], codeword, input []T, logArity int, beta T) {
	x.ScaleAddVec(codeword, x.Exp2(beta, logArity), input)
}

// foldRowsPerTask is the number of rows in one parallel task. Fewer are not worth a second core.
const foldRowsPerTask = 256

// copyValuesPerTask is the number of values that one parallel task copies or scales. Fewer are not worth a second core.
const copyValuesPerTask = 1 << 13

type codewordKey struct{ logHeight, shard int }

// codeword returns a shard's part of the codeword after the given number of rounds. If that part is missing, it is
// computed and cached in p.codewords. seen has the transcript's values so far, such as each round's challenge β.
func (p *participant[T]) codeword(seen *SeenOf[T], rounds, shard int) []T {
	key := codewordKey{p.job.logFolded(p.job.Arities[:rounds]), shard}
	switch {
	case p.codewords[key] != nil: // already computed
	case rounds == 0:
		p.codewords[key] = p.reduce(seen, key.logHeight, shard)
		memory.Shed() // Free the reduction's buffers before the folding trees are allocated.
	default:
		p.fold(seen, rounds, []int{shard})
	}
	return p.codewords[key]
}

// fold caches in p.codewords the given shards' parts of the codeword after that many rounds, which must be at least 1.
// It folds the missing parts in parallel. It rolls in the input of the new height if that input is sharded, which is so
// for the heights in Job.CutHeights.
func (p *participant[T]) fold(seen *SeenOf[T], rounds int, shards []int) {
	logHeight := p.job.logFolded(p.job.Arities[:rounds]) // of the whole codeword after the last round
	logArity, beta := p.job.Arities[rounds-1], seen.Betas[rounds-1]
	missing := slices.DeleteFunc(slices.Clone(shards), func(shard int) bool { return p.codewords[codewordKey{logHeight, shard}] != nil })

	// Each codeword is replaced by its folded form below. An input stays empty if there is nothing to roll in.
	codewords, inputs := make([][]T, len(missing)), make([][]T, len(missing))
	for i, shard := range missing {
		codewords[i] = p.codeword(seen, rounds-1, shard)
		if slices.Contains(p.job.CutHeights(), logHeight) {
			inputs[i] = p.reduce(seen, logHeight, shard)
		}
	}
	device.Each(p.dev, len(missing), func(i int) {
		foldedPerShard := len(codewords[i]) >> logArity
		firstIndex := missing[i] * foldedPerShard
		folded := FoldWordOf(p.dev, p.x, codewords[i], logHeight+logArity, logArity, firstIndex, beta)
		parallel.Blocks(p.dev.For, len(inputs[i]), copyValuesPerTask, func(from, to int) {
			RollInOf(p.x, folded[from:to], inputs[i][from:to], logArity, beta)
		})
		codewords[i] = folded
	})
	for i, shard := range missing {
		key := codewordKey{logHeight, shard}
		p.codewords[key] = codewords[i]
		delete(p.reducedOpenings, key) // The input is rolled in, and can be recomputed.
	}
}

// gather returns a shard's part of the current codeword and of every shorter sharded input, by log height. The
// coordinator continues to fold from these.
func (p *participant[T]) gather(seen *SeenOf[T], shard int) ResultOf[T] {
	rounds := len(seen.Betas)
	top := p.job.logFolded(p.job.Arities[:rounds])
	out := ResultOf[T]{Values: map[int][]T{top: p.codeword(seen, rounds, shard)}}
	for _, h := range p.job.CutHeights() {
		if h < top {
			out.Values[h] = p.reduce(seen, h, shard)
		}
	}
	return out
}
