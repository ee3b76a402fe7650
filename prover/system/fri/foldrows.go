package fri

import "rpp-node/prover/field"

// foldPairs pairs of values are folded at a time, in the first level of cache.
const foldPairs = 512

// buffers returns buffers for the pairs of some rows, and the number of those rows. It uses the
// given arrays, unless a single row has more pairs.
func (d *FolderOf[T]) buffers(values *[foldPairs]T, inverses *[foldPairs]field.Elem) ([]T, []field.Elem, int) {
	pairs := 1 << (d.logArity - 1)
	if pairs > foldPairs {
		return make([]T, pairs), make([]field.Elem, pairs), 1
	}
	return values[:], inverses[:], foldPairs / pairs
}

// FoldRows sets dst[i] to row from+i folded, word being the values of these rows, which
// stay. Rows are folded side by side by the vector kernels; from any part of a codeword
// come the same bytes.
func (d *FolderOf[T]) FoldRows(dst, word []T, from int) {
	f := d.x.Base
	buf, inv, rows := d.buffers(new([foldPairs]T), new([foldPairs]field.Elem))
	for len(dst) > 0 {
		n := min(rows, len(dst))
		src := word[:n<<d.logArity]
		for i := range d.logArity {
			// Pair t of the level lies at ±x, 1/x = w^-reverse(t), w of the level's order.
			left := d.logArity - 1 - i
			pairs := n << left
			log := d.logHeight - i
			f.PowersReversed(inv[:pairs], f.One(), f.RootInv(log), log-1, from<<left)
			d.x.FoldVec(buf[:pairs], src, d.betas[i], inv[:pairs])
			src = buf[:pairs]
		}
		copy(dst, src)
		dst, word, from = dst[n:], word[n<<d.logArity:], from+n
	}
}

// FoldRowsAt is FoldRows for rows that lie anywhere: dst[i] is row rows[i] folded.
func (d *FolderOf[T]) FoldRowsAt(dst, word []T, rows []int) {
	f := d.x.Base
	buf, inv, together := d.buffers(new([foldPairs]T), new([foldPairs]field.Elem))
	var first [foldPairs]field.Elem // 1/x at the first point x of each row
	for len(dst) > 0 {
		n := min(together, len(dst))
		for i, row := range rows[:n] {
			first[i] = product(f, f.RootInv, row, d.logArity)
		}
		src := word[:n<<d.logArity]
		for i := range d.logArity {
			left := d.logArity - 1 - i
			at := inv[:0]
			for k, v := range first[:n] {
				for _, turn := range d.turns[:1<<left] {
					at = append(at, f.Mul(v, turn))
				}
				first[k] = f.Square(v)
			}
			d.x.FoldVec(buf[:len(at)], src, d.betas[i], at)
			src = buf[:len(at)]
		}
		copy(dst, src)
		dst, word, rows = dst[n:], word[n<<d.logArity:], rows[n:]
	}
}
