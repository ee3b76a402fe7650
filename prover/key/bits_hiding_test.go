package key

import (
	"math"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
)

// customSample has the constraints of sampleCircuit over any field, with 2^12 rows of preprocessed values.
func customSample(t *testing.T, f *field.Field, degree int, hiding system.Hiding) *system.System {
	t.Helper()
	b := air.NewBuilder(f, "sum", 2, 1)
	value, sum := b.Main(0), b.Main(1)
	b.When(b.First(), func() { b.AssertEqual(sum, value) })
	b.When(b.Transition(), func() { b.AssertEqual(b.Next(1), sum.Add(b.Next(0))) })
	b.When(b.Last(), func() { b.AssertEqual(sum, b.Public(0)) })
	b.AssertZero(value.Mul(value.SubConst(1)).Mul(value.SubConst(2)))
	b.Send("small", b.Const(1), 1, value)
	offer := air.NewBuilder(f, "offer", 1, 0)
	offer.SetPreprocessed(1, make([]field.Elem, 1<<12))
	offer.Provide("small", offer.Main(0), offer.Prep(0))

	rules := lookup.Rules{HintRaises: true, Hiding: hiding != system.Hiding{}}
	c := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{b.Table(), offer.Table()}}, []lookup.Rules{rules, rules})
	params := fri.Params{LogBlowup: 3, NumQueries: 40, MaxLogArity: 2, QueryPoWBits: 10}
	protocol := system.DefaultProtocol(merkle.Keccak, params)
	protocol.Format, protocol.Hiding = system.Format08, hiding
	s, err := system.NewCustom(c, field.ChallengeExt(f, degree), merkle.Keccak, params, protocol)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// The functions follow the formula of num_batched_openings in p3-batch-stark 0.8.0. The bits are the
// unique decoding terms that proven_security_report of p3-security 0.8.0 returned for these shapes,
// with a field of 31 bits for each degree of the extension.
func TestBitsMatchPlonky3(t *testing.T) {
	for _, c := range []struct {
		degree, codewords, functions int
		ali, deep, query, batch      float64
	}{
		{4, 0, 50, 121, 109.9998, 43.1999, 103.3853},
		{4, 5, 199, 121, 107.8301, 43.2014, 100.3706},
		{5, 0, 61, 152, 140.9998, 43.1999, 134.0931},
		{5, 6, 242, 152, 138.8301, 43.2014, 131.0871},
		{8, 0, 94, 245, 233.9998, 43.1999, 226.4608},
		{8, 9, 371, 245, 231.8301, 43.2014, 223.4686},
	} {
		for _, f := range []*field.Field{field.KoalaBear, field.BabyBear} {
			r, err := Analyse(customSample(t, f, c.degree, system.Hiding{RandomCodewords: c.codewords}), []int{12, 12})
			if err != nil {
				t.Fatal(err)
			}
			if r.Shape.Functions != c.functions || r.Shape.Interactions != 2<<12 {
				t.Errorf("%s, %+v: the shape is %+v", f.Name(), c, r.Shape)
			}
			// Plonky3 rounds the size of the field up to whole bits, and this package does not.
			excess := float64(c.degree) * (31 - math.Log2(float64(f.Modulus())))
			for source, want := range map[soundness.Source]float64{
				soundness.ALI: c.ali - excess, soundness.DEEP: c.deep - excess, soundness.Batch: c.batch - excess, soundness.Query: c.query,
			} {
				if got, _ := r.UniqueDecoding.Term(source); math.Abs(got-want) > 3e-4 {
					t.Errorf("%s, %+v: %s has %.4f bits, want %.4f", f.Name(), c, source, got, want)
				}
			}
		}
	}
}
