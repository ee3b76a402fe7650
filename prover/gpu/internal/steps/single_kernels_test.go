//width:both

package steps

import (
	"slices"
	"testing"

	"rpp-node/prover/engine/capability"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

// Products, sums and differences are right for every pair of edges.
func testArithmeticAtTheEdges(t *testing.T, d *Device) {
	for _, f := range field.Fields {
		edges := edgesOf(f)
		n := len(edges)
		operands := func() (byRow, byColumn view) {
			byRow, byColumn = d.newColumns(n, n), d.newColumns(n, n)
			for i, e := range edges {
				d.set(byRow.rows(i, i+1), e)
				d.set(byColumn.columns(i, i+1), e)
			}
			return byRow, byColumn
		}
		mask := maskKernels{d.module(maskModule.over(f))}
		for name, c := range map[string]struct {
			launch func(a, b view)
			want   func(a, b field.Elem) field.Elem
		}{
			"products": {func(a, _ view) {
				for i, e := range edges {
					d.transformerOver(f).scale(a.columns(i, i+1), e, f.One())
				}
			}, f.Mul},
			"differences": {func(a, b view) { mask.subtract(subtractArgs{m: a, t: b}) }, f.Sub},
			"sums": {
				func(a, b view) { mask.subtractTwice(subtractTwiceArgs{m: a, t: b}) },
				func(a, b field.Elem) field.Elem { return f.Sub(a, f.Double(b)) },
			},
		} {
			a, b := operands()
			c.launch(a, b)
			must(t, d.compare(name, a, func(row, column int) field.Elem { return c.want(edges[row], edges[column]) }))
			d.Free(a.buffer, b.buffer)
		}
	}
}

// The hashes over bytes are right on both sides of each kind of boundary, up to the widest row that a GPU takes.
func testWideRows(t *testing.T, d *Device) {
	const rows, blockCells, chunkCells = 2, 16 / field.ElemWords, 256 / field.ElemWords
	widths := []int{capability.MaxColumns, capability.MaxColumns - chunkCells}
	for width := range 3 * blockCells {
		widths = append(widths, width+1)
	}
	for chunks := 1; chunks <= 9; chunks++ {
		widths = append(widths, chunks*chunkCells-1, chunks*chunkCells, chunks*chunkCells+1)
	}
	f := field.Fields[0]
	for _, hash := range []merkle.Kind{merkle.Keccak, merkle.KeccakBytes, merkle.SHA256, merkle.BLAKE3} {
		h, _ := treeHashers(&system.System{Ext: extensionsOf(f)[0], Hash: hash}, false)
		for _, width := range widths {
			m := sampleMatrix(f, rows, width)
			v, tree := byRows(d.Upload(field.Words(m.Values)), rows, width), d.alloc(2*rows*digestCells)
			d.kernelsOf(h).leaves(leavesArgs{tree: tree, m: v, width: width})
			got := d.download(tree, rows*digestCells, rows*digestCells)
			d.Free(v.buffer, tree)
			d.wait()
			must(t, d.Err)
			want := make([]merkle.Digest, rows)
			if merkle.NewSuite(hash, f).HashRows(want, merkle.Rows(m)); !slices.Equal(digests(got), want) {
				t.Errorf("%s: rows of %d cells have other digests", hash, width)
			}
		}
	}
}

// The smallest of several nonces wins, wherever in a block it stands, and however many chunks of BLAKE3 precede it.
func testGrinding(t *testing.T, d *Device) {
	const bits, nonces, chunkCells = 7, 300, 256 / field.ElemWords
	var lengths []int
	for n := range 70 {
		lengths = append(lengths, n)
	}
	for chunks := 1; chunks <= 7; chunks++ {
		lengths = append(lengths, chunks*chunkCells-1, chunks*chunkCells, chunks*chunkCells+20)
	}
	for _, f := range field.Fields {
		x, end := extensionsOf(f)[0], uint32(min(f.Modulus(), 1<<31))
		for _, hash := range suites {
			s := &system.System{Ext: x, Hash: hash}
			for _, n := range lengths {
				live, from := challenger.New(hash, x), uint32(n%2)*(end-nonces)
				live.Observe("", sampleMatrix(f, 1, n+1).Values[:n]...)
				want, err := s.Challenger().Solve(live.Puzzle(), f, bits, from, from+nonces, 1)
				must(t, err)
				if got, err := d.Solve(live.Puzzle(), s, bits, from, from+nonces); got != want || err != nil {
					t.Errorf("%s, %s, after %d elements: %d (%v), want %d", f.Name(), hash, n, got, err, want)
				}
			}
		}
	}
}
