package shard

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/engine/mask"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// A hiding (zero-knowledge) proof adds random masks to its matrices and random salts to its Merkle leaves, both drawn
// from seeded streams. If a fault omits a mask, the proof may leak the witness and still be valid.
//
// If two participants mask the same matrix and one omits the mask, their rows lie on different polynomials, and FRI
// fails. However, only the coordinator masks the matrices and salts the trees that are too small to be sharded. A
// second participant therefore computes those too, in Confirm steps, and the two compare checksums:
//
//   - The step for a commitment covers all rows and salts of its matrices that are not sharded.
//   - The step for the streams covers all salts of FRI's unsharded trees, and the start of every random stream.
//     It needs no challenge and no rows.
//
// A Confirm step builds no Merkle tree, because the verifier checks the salts that a proof reveals against its trees.

// StreamsTree is the value of Step.Tree that marks the Confirm step for the streams. In a Confirm step, it does
// not name a tree of FRI.
var StreamsTree = TreeID{Folding: true}

// streamSampleLength is the number of elements of each stream that are compared.
const streamSampleLength = 64

// HasUncut reports whether a commitment has a matrix that is not sharded.
func (j *Job) HasUncut(k system.RoundKind) bool {
	r := j.Round(k)
	return r != nil && slices.ContainsFunc(r.Mats, func(m system.Mat) bool { return !j.Sharded(&m) })
}

// isValidConfirmStep reports whether a Confirm step names masks that the job has, and carries the challenges or chunks
// on which the masked matrices depend.
func isValidConfirmStep[T field.Element](j *Job, s *StepOf[T]) bool {
	known := false // whether the step has all that the commitment's matrices depend on
	switch s.Tree {
	case StreamsTree:
		return j.Sys.Hides()
	case TreeID{Round: system.Main}, TreeID{Round: system.Random}:
		known = true
	case TreeID{Round: system.Permutation}:
		known = s.Seen.Lookups != nil
	case TreeID{Round: system.Quotient}:
		known = s.Seen.Chunks != nil
	}
	return known && j.Sys.Hides() && j.HasUncut(s.Tree.Round)
}

// maskChecksum returns the result of a Confirm step.
func (p *participant[T]) maskChecksum(id TreeID) [32]byte {
	if id == StreamsTree {
		return p.checksumOf(append(p.job.unshardedFoldSalts(), p.job.streamSamples()))
	}
	var covered []matrix.Matrix
	for i, m := range p.job.Round(id.Round).Mats {
		if !p.job.Sharded(&m) {
			rows := p.Whole(id.Round, i)
			covered = append(covered, rows, p.job.allSalts(id, i, rows.Height()))
		}
	}
	return p.checksumOf(covered)
}

// checksumOf returns a checksum of every cell of some matrices, which may be empty.
func (p *participant[T]) checksumOf(mats []matrix.Matrix) [32]byte {
	mats, _ = nonEmptyMatrices(mats)
	sum := newRowChecksum(mats)
	sum.addAll(p.dev.For)
	return blake3.Sum256(binary.LittleEndian.AppendUint64(nil, sum.total.Load()))
}

// allSalts returns the salts of a matrix that is not sharded. The result is empty if its tree has no salts.
func (j *Job) allSalts(id TreeID, mat, height int) matrix.Matrix {
	if j.Trees(id).Salt == 0 {
		return matrix.Matrix{}
	}
	return j.saltReader(id, mat, 0, height).Rows(0, height)
}

// unshardedFoldSalts returns the salts of the rounds of folding that the coordinator makes.
func (j *Job) unshardedFoldSalts() (salts []matrix.Matrix) {
	for round := j.shardedFoldCount; round < len(j.Arities); round++ {
		id := TreeID{Folding: true, Index: round}
		salts = append(salts, j.allSalts(id, 0, 1<<j.LogLeaves(id)))
	}
	return salts
}

// streamSamples returns a matrix with one row for the beginning of each stream that the job can name.
func (j *Job) streamSamples() matrix.Matrix {
	var streams []mask.Stream
	for _, r := range j.Rounds {
		for mat := range r.Mats {
			for purpose := mask.Rows; purpose <= mask.Polynomial; purpose++ {
				streams = append(streams, maskStream(purpose, r.Kind, mat))
			}
		}
	}
	for round := range j.Arities {
		streams = append(streams, mask.Stream{Purpose: mask.Salts, Commitment: mask.Folding, Index: round})
	}
	samples := matrix.New(len(streams), streamSampleLength)
	for i, s := range streams {
		j.Masks.Fill(samples.Row(i), s, 0)
	}
	return samples
}
