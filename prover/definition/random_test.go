package definition_test

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/poseidon2"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// drawn is a random circuit with a true statement.
type drawn struct {
	*rand.Rand
	f      *field.Field
	st     verifier.Statement
	traces []matrix.Matrix
	rules  []lookup.Rules
	hides  bool
}

func (d *drawn) elems(n int) (out []field.Elem) {
	for range n {
		out = append(out, d.f.FromUint(d.Uint64()))
	}
	return out
}

// table makes a table whose last column is a product of its first column's next row, a
// preprocessed column, periodic columns and a public value. With lookups, a message that reads a
// periodic column is sent and received.
func (d *drawn) table(logHeight int, lookups bool) air.Table {
	rows, f := 1<<logHeight, d.f
	b := air.NewBuilder(f, "drawn", 2, 1)
	trace, publics := matrix.Matrix{Width: 2, Values: d.elems(2 * rows)}, d.elems(1)
	product := b.Next(0).Mul(b.Public(0))
	factors := [][]field.Elem{publics}
	if d.IntN(2) == 0 {
		values := d.elems(rows)
		b.SetPreprocessed(1, values)
		product, factors = product.Mul(b.Prep(0)), append(factors, values)
	}
	var periodic [][]field.Elem
	rules := lookup.Rules{HintRaises: true, LogHeight: logHeight, Budget: d.IntN(6), Hiding: d.hides}
	message := b.Main(0)
	for range d.IntN(4) {
		values, column := d.elems(1<<d.IntN(logHeight+1)), b.NewPeriodic()
		product, message = product.Mul(column), b.Main(0).Add(column)
		factors, periodic, rules.Periods = append(factors, values), append(periodic, values), append(rules.Periods, len(values))
	}
	b.AssertEqual(b.Main(1), product)
	for r := range rows {
		v := trace.Row((r + 1) % rows)[0]
		for _, factor := range factors {
			v = f.Mul(v, factor[r%len(factor)])
		}
		trace.Row(r)[1] = v
	}
	if lookups {
		b.Send("bus", b.Const(1), 1, message)
		b.Provide("bus", b.Const(1), message)
		// Selectors are valid in a lookup where its messages cancel.
		selected := []air.Expr{b.First().Add(b.Last()).Add(b.Transition())}
		b.Local(air.LocalTuple{Fields: selected, Count: b.Const(1)}, air.LocalTuple{Fields: selected, Count: b.Const(1).Neg()})
	}
	d.st.LogHeights, d.st.Publics, d.st.Periodic = append(d.st.LogHeights, logHeight), append(d.st.Publics, publics), append(d.st.Periodic, periodic)
	d.traces, d.rules = append(d.traces, trace), append(d.rules, rules)
	return b.Table()
}

func (d *drawn) permutations(tb testing.TB, widths [5]int) *system.Permutations {
	var p [5]*poseidon2.Perm
	for i, width := range widths {
		c := poseidon2.New(d.f, width).Constants()
		var err error
		p[i], err = poseidon2.FromConstants(d.f, width, poseidon2.Constants{
			Initial: d.elems(len(c.Initial)), Internal: d.elems(len(c.Internal)), Terminal: d.elems(len(c.Terminal)),
		})
		if err != nil {
			tb.Fatal(err)
		}
	}
	return &system.Permutations{Leaf: p[0], Node: p[1], FoldLeaf: p[2], FoldNode: p[3], Challenger: p[4]}
}

// From this seed on, circuits use SHA-256 or BLAKE3, and some have another hash in the transcript than in the trees.
const otherByteHashes = 2 * everySalt

// draw returns the files of a random true statement, whose tallest table has at most 2^maxLog rows.
func draw(tb testing.TB, seed uint64, maxLog int) files {
	return drawAmong(tb, seed, maxLog, false, field.KoalaBear4, field.KoalaBear5, field.BabyBear4)
}

// drawAmong is draw for one of the given extensions. The tables of a hiding circuit have at least 2^6 rows.
func drawAmong(tb testing.TB, seed uint64, maxLog int, hides bool, extensions ...*field.Ext) files {
	d := &drawn{Rand: rand.New(rand.NewPCG(seed, 0)), hides: hides}
	x := extensions[d.IntN(len(extensions))]
	d.f = x.Base
	hash := merkle.Kind(d.IntN(4))
	if seed >= otherByteHashes {
		hash = []merkle.Kind{merkle.SHA256, merkle.BLAKE3, merkle.SHA256, merkle.BLAKE3, merkle.Keccak}[seed%5]
	}
	params := fri.Params{LogBlowup: 1 + d.IntN(2), MaxLogArity: 1 + d.IntN(13), NumQueries: 1 + d.IntN(5), CommitPoWBits: d.IntN(3), QueryPoWBits: d.IntN(5)}
	if seed%16 == 15 && !hides {
		params.LogBlowup = 0
	}
	params.CapHeight = d.IntN(params.LogBlowup + 1)
	p := system.DefaultProtocol(hash, params)
	p.Format, p.Kind, p.FoldCapHeight = system.Format(d.IntN(2)), system.Kind(d.IntN(2)), d.IntN(15)
	if params.LogBlowup == 0 {
		p.Format = system.Format07
	}
	tables, minLog := 1, 0
	if hides {
		salts := []int{0, 4, 4, 5, 8}
		p.Format, minLog = system.Format08, 6
		p.Hiding = system.Hiding{RandomCodewords: x.D + d.IntN(3), Salt: salts[d.IntN(len(salts))], FoldSalt: salts[d.IntN(len(salts))]}
		if seed >= everySalt {
			p.Format, p.Hiding.Salt, p.Hiding.FoldSalt = system.Format(d.IntN(2)), 1+int(seed%32), 32-int(seed%32)
		}
	}
	if p.Kind == system.Batch {
		tables += d.IntN(3)
	}
	if p.Format == system.Format08 {
		p.OODPoWBits, p.BatchPoWBits = d.IntN(4), d.IntN(4)
		if p.Kind == system.Batch {
			p.LookupPoWBits = d.IntN(4)
		}
	}
	if hash.Algebraic() {
		p.Challenger = []challenger.Kind{challenger.Duplex16, challenger.Duplex24}[d.IntN(2)]
		if d.IntN(2) == 0 {
			p.Permutations = d.permutations(tb, system.PermutationWidths(hash, p.Challenger))
		}
	}
	if seed >= otherByteHashes && (hash == merkle.Keccak || d.IntN(4) == 0) {
		p.Challenger = []challenger.Kind{challenger.SHA256, challenger.BLAKE3, challenger.Keccak256}[d.IntN(3)]
	}
	c := &air.Circuit{Field: d.f}
	for range tables {
		c.Tables = append(c.Tables, d.table(minLog+d.IntN(maxLog-minLog+1), p.Kind == system.Batch && d.IntN(2) == 0))
	}
	s, err := system.NewCustom(lookup.Pack(c, d.rules), x, hash, params, p)
	if err != nil {
		tb.Fatal(err)
	}
	for i := range s.Circuit.Tables {
		s.PrepSalts = append(s.PrepSalts, d.elems(int(s.PrepSaltElements(i))))
	}
	d.st.Start = seeded(tb, s, d.elems(d.IntN(20)))
	return encode(tb, s, &d.st, d.traces)
}
