package shard

import (
	"rpp-node/prover/air/packet"
	"rpp-node/prover/device"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// This file gives an accelerator (such as a GPU) the inputs that it needs for a user's circuit besides the traces: the
// compiled constraint programs, and the random masks and Merkle salts of a hiding (zero-knowledge) proof.

// Mask returns the beginning of a stream of masks for one matrix of a commitment. The caller frees it with Put.
//
// Deprecated: an accelerator derives its masks piece by piece, with Job.Masks.
func (j *Job) Mask(dev device.Device, purpose mask.Purpose, k system.RoundKind, mat, height, width int) matrix.Matrix {
	return masker{j, dev}.randomMatrix(height, width, maskStream(purpose, k, mat))
}

// SaltRows returns the salts of rows [first, first+height) of one matrix of a tree. The caller frees them with Put.
//
// Deprecated: an accelerator derives its salts piece by piece, with Job.Masks.
func (j *Job) SaltRows(dev device.Device, id TreeID, mat, first, height int) matrix.Matrix {
	const piece = mask.BlockElements // rows, so that a piece consists of whole blocks
	salts := matrix.Get(height, j.Trees(id).Salt)
	parallel.Blocks(dev.For, height, piece, func(start, end int) {
		reader := j.saltReader(id, mat, first, height)
		for from := start; from < end; from += piece {
			to := min(from+piece, end)
			copy(salts.Rows(from, to).Values, reader.Rows(from, to).Values)
		}
	})
	return salts
}

// Of returns the programs of a table: that of its quotient, and that of its lookup columns if it has any.
func (p *Programs) Of(table int) []*packet.Program {
	all := []*packet.Program{p.quotient[table]()}
	if p.fractions[table] != nil {
		all = append(all, p.fractions[table]())
	}
	return all
}
