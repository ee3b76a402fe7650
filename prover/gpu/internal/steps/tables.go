//width:31

package steps

import (
	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// permutationInputs is the width of the Poseidon2 permutation whose tables the GPU computes.
const permutationInputs = 16

// FillsPermutations implements shard.Accelerator.
func (*Device) FillsPermutations(*field.Field) bool { return true }

// permutations computes the trace of a Poseidon2 table in the first rows of the views, in committed order.
// A row of the trace has some permutations side by side, and then other columns. A row of given has the
// inputs of these permutations, and then the same other columns. Only given is uploaded.
func (d *Device) permutations(f *field.Field, given matrix.Matrix, to ...view) {
	from, bits := byRows(d.Upload(field.Words(given.Values)), given.Height(), given.Width), ntt.Log(given.Height())
	defer d.Free(from.buffer)
	width := bench.NewPermutation(f, permutationInputs).Width()
	tables := tablesKernels{d.module(tablesModule.over(f))}
	for _, v := range to {
		count := (v.width - from.width) / (width - permutationInputs)
		for i := range count {
			d.arrange(v.columns(i*width, (i+1)*width), from.columns(i*permutationInputs, (i+1)*permutationInputs), bits)
		}
		if others := from.columns(count*permutationInputs, from.width); others.width > 0 {
			d.arrange(v.columns(count*width, v.width), others, bits)
		}
		tables.permutations(permutationsArgs{items: from.height, count: count, m: v, width: width})
	}
}

// checkPermutations tests a Poseidon2 table of 2^log rows, each with count permutations and some other columns.
func (d *Device) checkPermutations(f *field.Field, log, count, others int) error {
	p := bench.NewPermutation(f, permutationInputs)
	given, want := sampleMatrix(f, 1<<log, count*permutationInputs+others), matrix.New(1<<log, count*p.Width()+others)
	p.Complete(want, given)

	v := d.newColumns(want.Height(), want.Width)
	defer d.Free(v.buffer)
	d.permutations(f, given, v)
	return d.compare("a Poseidon2 table", v, func(row, column int) field.Elem { return want.Row(field.ReverseBits(row, log))[column] })
}
