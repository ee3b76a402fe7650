package engine

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

const testWidth = 200

// testSystem has one table, whose first two columns must be equal.
func testSystem(t *testing.T) *system.System {
	b := air.NewBuilder(field.KoalaBear, "wide", testWidth, 0)
	b.AssertEqual(b.Main(0), b.Main(1))
	params := fri.Params{LogBlowup: 3, MaxLogArity: 1, NumQueries: 16}
	circuit := lookup.Pack(&air.Circuit{Field: field.KoalaBear, Tables: []air.Table{b.Table()}}, []lookup.Rules{{}})
	s, err := system.NewCustom(circuit, field.ExtOf(circuit.Field, 4), merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestChoose(t *testing.T) {
	dims := Dimensions{Sys: testSystem(t), Statement: &verifier.Statement{LogHeights: []int{16}}, Workers: 1}
	enough := Mebibytes(dims.Footprint(Mode{}).Peak) << 20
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
		dims.Statement.LogHeights[0] = c.logRows
		got := dims.Plans(Mode{}).Choose(c.limits...)
		if got.Frugal != c.frugal || (got.Notice != "") != c.frugal || got.Footprint.Peak != dims.Footprint(Mode{Frugal: c.frugal}).Peak {
			t.Errorf("%s: %+v, want frugal: %t", c.name, got, c.frugal)
		}
	}
}
