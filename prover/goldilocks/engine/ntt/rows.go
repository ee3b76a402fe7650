package ntt

import (
	"slices"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/matrix"
)

// ExtendRows is ExtendTo for a few rows: row i of dst receives row rows[i] of the extension. The row numbers must
// ascend. The forward transforms skip every coset and every block that has none of the rows. ScratchBytes gives
// the size of the buffers.
func ExtendRows(f *field.Field, each For, dst []field.Elem, rows []int, values []field.Elem, width, log, logBlowup int, in Order, from, shift field.Elem) {
	if len(rows) == 0 {
		return
	}
	each(Panels(width), func(first, last int) {
		store := matrix.Get(2<<log, min(width, lane))
		defer store.Put()
		for at := first * lane; at < min(last*lane, width); at += lane {
			c := min(width-at, lane)
			coeffs, extended := store.Values[:c<<log], store.Values[c<<log:][:c<<log]
			copyColumns(view{extended, 0, c}, view{values, at, width}, c, 1<<log)
			Interpolate(f, alone, coeffs, extended, c, log, in, from)
			t := newTransform(f, alone, c, log)
			for i := 0; i < len(rows); {
				k := rows[i] >> log
				end, _ := slices.BinarySearch(rows, (k+1)<<log)
				t.evaluateRows(coset{extended, subcoset(f, shift, f.Root(log+logBlowup), logBlowup, k)}, coeffs, rows[i:end])
				for ; i < end; i++ {
					copy(dst[i*width+at:][:c], extended[rows[i]&(1<<log-1)*c:])
				}
			}
		}
	})
}

// evaluateRows sets those blocks of a coset to their values that contain the given rows of the extension.
func (t *transform) evaluateRows(out coset, coeffs []field.Elem, rows []int) {
	blocks := make([]int, len(rows))
	for i, row := range rows {
		blocks[i] = row >> (t.log - t.top) & (1<<t.top - 1)
	}
	blocks = slices.Compact(blocks)
	t.evaluateStrips([]coset{out}, t.coefficients(coeffs))
	t.evaluateBlocks(len(blocks), func(i int) (coset, int) { return out, blocks[i] })
}

// alone is the For of one goroutine.
func alone(n int, body func(from, to int)) { body(0, n) }
