package fit

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/fri"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/proving"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

func TestChoose(t *testing.T) {
	b := air.NewBuilder(field.KoalaBear, "wide", 200, 0)
	b.AssertEqual(b.Main(0), b.Main(1))
	params := fri.Params{LogBlowup: 3, MaxLogArity: 1, NumQueries: 1}
	circuit := lookup.Pack(&air.Circuit{Field: field.KoalaBear, Tables: []air.Table{b.Table()}}, []lookup.Rules{{}})
	s, err := system.NewCustom(circuit, field.ExtOf(circuit.Field, 4), merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
	if err != nil {
		t.Fatal(err)
	}
	enough := proving.Mebibytes(proving.CustomFootprint(s, &verifier.Statement{LogHeights: []int{16}}, 1, false).Peak) << 20
	for _, c := range []struct {
		name    string
		logRows int
		limits  []int64
		frugal  bool
	}{
		{"no limit", 16, []int64{0, 0}, false},
		{"just enough", 16, []int64{0, enough}, false},
		{"the least limit counts", 16, []int64{2 * enough, enough - 1, 0}, true},
		{"neither mode fits", 16, []int64{1}, true},
		{"frugal mode saves nothing", 1, []int64{1}, false},
	} {
		st := &verifier.Statement{LogHeights: []int{c.logRows}}
		got := Choose(s, st, 1, c.limits...)
		if got.Frugal != c.frugal || (got.Notice != "") != c.frugal || got.Footprint.Peak != proving.CustomFootprint(s, st, 1, c.frugal).Peak {
			t.Errorf("%s: %+v, want frugal: %t", c.name, got, c.frugal)
		}
	}
}
