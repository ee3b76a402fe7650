package shard

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

type saltKey struct {
	tree       TreeID
	mat, shard int
}

// saltStream names the salts of one matrix of a tree.
func saltStream(id TreeID, mat int) mask.Stream {
	if id.Folding {
		return mask.Stream{Purpose: mask.Salts, Commitment: mask.Folding, Index: id.Index}
	}
	return stream(mask.Salts, id.Round, mat)
}

// Leaves returns the matrices that a tree hashes, given all rows of the matrices that are not cut.
// rows has an empty matrix for each of the others. The result is valid until Release.
func (p *ParticipantOf[T]) Leaves(id TreeID, rows []matrix.Matrix) []matrix.Matrix {
	return p.leaves(id, rows, whole)
}

// leaves lists those of a shard's matrices that are not empty, each followed by its salts if the tree
// has any.
func (p *ParticipantOf[T]) leaves(id TreeID, rows []matrix.Matrix, shard int) (leaves []matrix.Matrix) {
	salt := p.job.Trees(id).Salt
	for i, m := range rows {
		if m.Width == 0 {
			continue
		}
		if leaves = append(leaves, m); salt == 0 {
			continue
		}
		key := saltKey{id, i, shard}
		if _, ok := p.salts[key]; !ok {
			p.salts[key] = matrix.Get(m.Height(), salt)
			masker{p.job, p.dev}.fill(p.salts[key].Values, saltStream(id, i), max(shard, 0)*m.Height()*salt)
		}
		leaves = append(leaves, p.salts[key])
	}
	return leaves
}

// Salts returns the salts that a proof reveals with the given leaves of a tree, by leaf and matrix.
// The result is nil if the tree has no salts.
func (j *Job) Salts(id TreeID, leaves []int) (salts [][][]field.Elem) {
	salt, logLeaves := j.Trees(id).Salt, j.LogLeaves(id)
	if salt == 0 {
		return nil
	}
	one := func(mat, row int) []field.Elem {
		out := make([]field.Elem, salt)
		j.Masks.Fill(out, saltStream(id, mat), row*salt)
		return out
	}
	for _, leaf := range leaves {
		if id.Folding {
			salts = append(salts, [][]field.Elem{one(0, leaf)})
			continue
		}
		var opened [][]field.Elem
		for i, m := range j.Round(id.Round).Mats {
			if row := leaf >> (logLeaves - j.LDELog(&m)); id.Round == system.Preprocessed {
				opened = append(opened, slices.Clone(j.Sys.PrepSalts[m.Table][row*salt:][:salt]))
			} else {
				opened = append(opened, one(i, row))
			}
		}
		salts = append(salts, opened)
	}
	return salts
}
