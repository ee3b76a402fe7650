package xmss

import (
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// run is what the rows of one signature in Chains are made from.
type run struct {
	leaf, count field.Elem // the leaf's number, and how often the run answers
	steps       [signature.Chains]uint8
	values      *[signature.Chains]gadget.Digest
	tell        func(leaf gadget.Digest) // receives the leaf's digest
}

// padding is the run that fills the table: it answers nothing.
var padding = func() run {
	r := run{values: new([signature.Chains]gadget.Digest)}
	for c, left := 0, uint8(signature.Revealed); left > 0; c++ {
		r.steps[c] = min(left, signature.Steps)
		left -= r.steps[c]
	}
	return r
}()

// walk is a run on its way through its rows.
type walk struct {
	*run
	chain, left     int
	value, capacity gadget.Digest
	words           [signature.Words]field.Elem
	label           gadget.Digest // of chain 0's first step
}

func newWalk(r *run) walk {
	w := walk{run: r, label: signature.Label(0, 0), capacity: gadget.SignatureLeaf.Capacity(signature.Chains * gadget.DigestLen)}
	w.label[signature.LabelLeaf] = r.leaf
	w.enter(0)
	return w
}

func (w *walk) enter(chain int) {
	w.chain, w.left = chain, int(w.steps[chain])
	w.value = w.values[chain]
}

// write writes the next row: the input of its permutation, and the cells that follow the permutation's.
func (w *walk) write(in *gadget.State, rest []field.Elem) {
	num := gadget.Field.FromUint
	from := func(column int) []field.Elem { return rest[column-chainsKept:] }
	w.label[signature.LabelPosition] = num(uint64(w.chain*(signature.Steps+1) + signature.Steps - w.left))
	value, beside, kept := (*gadget.Digest)(in[:]), (*gadget.Digest)(in[gadget.DigestLen:]), (*gadget.Digest)(rest)
	*value = w.value
	copy(from(chainsWords), w.words[:])
	from(chainsLeft)[0] = num(uint64(w.left))
	if w.left > 0 {
		*beside, *kept, from(chainsEnd)[0] = w.label, w.capacity, 0
		return
	}
	*beside, *kept, from(chainsEnd)[0] = w.capacity, gadget.Digest{}, gadget.Field.One()
	kept[signature.LabelLeaf] = w.label[signature.LabelLeaf]
	kept[signature.LabelPosition] = w.label[signature.LabelPosition]
	if w.chain == signature.Chains-1 {
		from(chainsCount)[0] = w.count
	}
}

// goOn takes the row's permutation to the row after it.
func (w *walk) goOn(out *gadget.State) {
	f := gadget.Field
	if w.left > 0 {
		w.left--
		for i := range w.value {
			w.value[i] = f.Add(w.value[i], out[i])
		}
		w.words[0] = f.Add(w.words[0], f.One())
		return
	}
	w.capacity = gadget.Digest(out[gadget.DigestLen:])
	w.words = [signature.Words]field.Elem{f.Double(f.Double(w.words[1])), w.words[2], w.words[3], w.words[0]}
	if w.chain+1 < signature.Chains {
		w.enter(w.chain + 1)
	}
}

// walkAll writes the rows of the first runs as Tracer.PermutationTable asks, with padding after the last one,
// and the digests of their leaves. All runs go through their rows together, so that permutations are
// made many at a time.
func walkAll(m matrix.Matrix, runs []run, leaves []gadget.Digest) {
	walks := make([]walk, m.Height()/RunRows)
	for i := range walks {
		r := &padding
		if i < len(runs) {
			r = &runs[i]
		}
		walks[i] = newWalk(r)
	}
	states := make([]gadget.State, len(walks))
	for at := range RunRows {
		for i := range walks {
			row := m.Row(i*RunRows + at)
			walks[i].write(&states[i], row[len(row)-(chainsWidth-chainsKept):])
			*(*gadget.State)(row) = states[i]
		}
		gadget.PermuteAll(states)
		for i := range walks {
			walks[i].goOn(&states[i])
		}
	}
	for i := range walks {
		leaves[i] = gadget.Digest(states[i][:])
	}
}
