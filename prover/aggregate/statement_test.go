package aggregate

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
)

// rulesProgram is a lift without the verifier. It states a hash of the two joints.
func rulesProgram(v *circuit.Variant, count int) *program.Program {
	c := compiler{program.NewBuilder()}
	_, cells := c.takePublics(count)
	s := statement{c, v.Rules(), cells}
	chainID := c.take(func(in *input) Digest { return chainBlock(in.leaf.chainID) })
	if err := s.assertValid(c.Elements(chainID)[:gadget.LimbsU64]); err != nil {
		panic(err)
	}
	if s.Link == nil {
		return c.publish(nil)
	}
	c.Section("the joints")
	joints := s.joints()
	return c.publish([]program.Cell{joints[0].digest, joints[1].digest})
}

// samplePublics returns the public values of a small statement of a variant.
func samplePublics(f *circuit.Family, v *circuit.Variant) [][]field.Elem {
	size := min(v.Capacity, 8)
	return must(must(f.SampleOf(circuit.SampleOptions{Variant: v.Name, Size: size, Seed: 1, Chain: new(uint64(testChain))})).Publics())
}

// The rules, compiled, accept exactly the values that the family's decoder accepts, and give its joints.
// The test tries the edges of every range, and then walks through statements that differ in a few values.
func TestRulesAgreeWithTheDecoders(t *testing.T) {
	testenv.Long(t)
	rng := rand.New(rand.NewPCG(7, 8))
	for _, f := range circuit.Families() {
		for _, v := range f.Variants {
			publics := samplePublics(&f, &v)
			table := slices.IndexFunc(publics, func(values []field.Elem) bool { return len(values) > 0 })
			valid, r := publics[table], v.Rules()
			p := rulesProgram(&v, len(valid))
			try := func(values []field.Elem, chainID uint64) bool {
				publics[table] = values
				want := v.CheckPublics(publics, chainID)
				run, err := p.Run(&input{leaf: leafInput{chainID: chainID, publics: values}})
				if (err == nil) != (want == nil) {
					t.Fatalf("%s/%s: the decoder says %v, but the program says %v", f.Name, v.Name, want, err)
				}
				if err == nil && r.Link != nil {
					start, end, err := circuit.Boundaries(f.Name, v.Name, publics)
					if err != nil || run.Public != tagRecord.hash(jointDigest(start), jointDigest(end)) {
						t.Fatalf("%s/%s: the program has other joints than %+v and %+v (%v)", f.Name, v.Name, start, end, err)
					}
				}
				return err == nil
			}
			if !try(valid, testChain) || try(valid, testChain+1<<48) != (r.Chain.Len == 0) {
				t.Fatalf("%s/%s: the sample has the wrong verdict", f.Name, v.Name)
			}
			var edges []int64
			for i := range valid {
				own := []int64{0, -1}
				for _, bound := range r.Ranges {
					if i >= bound.At && i < bound.At+bound.Len {
						own = append(own, int64(bound.Min)-1, int64(bound.Min), 1, int64(bound.Max), int64(bound.Max)+1)
					}
				}
				slices.Sort(own)
				own = slices.Compact(own)
				edges = append(edges, own...)
				for _, edge := range own {
					values := slices.Clone(valid)
					values[i] = base.FromInt(edge)
					try(values, circuit.AnyChain)
				}
			}
			slices.Sort(edges)
			edges = slices.Compact(edges)
			var related []int
			for _, relation := range r.Relations {
				for _, term := range relation.Terms {
					for i := range term.Len {
						related = append(related, term.At+i)
					}
				}
			}
			for range 100 * len(related) {
				values, edge, step := slices.Clone(valid), base.FromInt(edges[rng.IntN(len(edges))]), base.FromInt(rng.Int64N(5)-2)
				for range 1 + rng.IntN(3) {
					i := related[rng.IntN(len(related))]
					values[i] = []field.Elem{edge, base.Add(values[i], step)}[rng.IntN(2)]
				}
				if try(values, circuit.AnyChain) {
					valid = values
				}
			}
			if r.Link != nil && len(related) == 0 { // the largest height, whose successor needs a fifth limb
				height := r.Link.End.Height.Of(valid)
				copy(height, slices.Repeat([]field.Elem{base.FromUint(1<<gadget.LimbBits - 1)}, len(height)))
				try(valid, circuit.AnyChain)
			}
		}
	}
}

// recordsProgram is a join without the verifier.
func recordsProgram() *program.Program {
	c := compiler{program.NewBuilder()}
	var records [2][]program.Cell
	for child := range records {
		for i := range recordBlocks {
			records[child] = append(records[child], c.take(func(in *input) Digest { return in.children[child].record[i] }))
		}
	}
	return c.publish(c.joinRecords(records[0], records[1]))
}

// The program and Record.join give the same record, or both refuse.
func TestJoinsAgree(t *testing.T) {
	p, rng := recordsProgram(), rand.New(rand.NewPCG(9, 10))
	boundaries := []circuit.Boundary{{}, {Chain: 1}, {Root: Digest{7: 1}}, {Height: gadget.U128{Hi: 1}}, {OpenBlock: true}, {List: Digest{1}}, {Fees: gadget.U128{Lo: 1}}}
	boundary := func() circuit.Boundary { return boundaries[rng.IntN(2)*rng.IntN(len(boundaries))] }
	record := func() Record {
		r := Record{Count: []uint32{MaxChains, MaxLeaves / 2, MaxLeaves/2 + 1, MaxLeaves}[rng.IntN(4)], Items: integers(rng.Uint32())}
		for i := range r.Chains {
			if rng.IntN(2) == 0 {
				r.Chains[i] = Chain{1, boundary(), boundary()}
			}
		}
		return r
	}
	for range 1000 {
		left, right := record(), record()
		want, refused := left.join(right)
		run, err := p.Run(&input{children: []childInput{{record: left.blocks()}, {record: right.blocks()}}})
		if (err == nil) != (refused == nil) || err == nil && run.Public != want.Digest() {
			t.Fatalf("%+v and %+v: the program says %v, but the record says %v", left, right, err, refused)
		}
	}
}
