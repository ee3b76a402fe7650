package steps

import (
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/gpu/internal/hardware"
)

// interpreterInput is a table's columns, as a program reads them.
type interpreterInput struct {
	table    int
	mats     []view // column-major, in the program's order
	periodic periodicRows
	over     stripes // each begins with the first row of its shard
}

// interpret runs a program, and frees the periodic columns. launch adds its kernel's own arguments.
func (r *run[T]) interpret(e shard.Evaluation, in interpreterInput, launch func(programArgs)) {
	defer r.Free(in.periodic.buffer)
	for len(in.mats) < 3 { // nothing reads these
		in.mats = append(in.mats, in.mats[0])
	}
	if in.periodic.width == 0 {
		in.periodic.view = in.mats[0]
	}
	p, over := e.Program.Flat(), in.over
	launches := hardware.Pieces(over.rows(), gpusize.LaunchRows(r.job, in.table, p))
	rows := min(over.rows(), gpusize.GroupRows*hardware.Pieces(over.rows(), launches*gpusize.GroupRows)) // a short last launch would take as long as the others
	args := programArgs{
		code: hardware.ConstantsOf(p.Code), length: len(p.Code) / 4, scalars: elementsOf(e.Program.Scalars(e.Publics)),
		scratch: r.alloc(gpusize.RegisterCells(p.Registers, rows)),
		a:       in.mats[0], b: in.mats[1], c: in.mats[2],
		d: in.periodic.view, periodic: periodicPlace(r.job, in.table), shift: in.periodic.shift,
		stripeBits: ntt.Log(over.length), gap: over.stride - over.length, bits: r.job.LogHeights[in.table],
	}
	defer r.Free(args.scratch)
	end := over.position() + over.rows()
	for args.first = over.position(); args.first < end; args.first += rows {
		args.count = min(rows, end-args.first)
		launch(args)
	}
}
