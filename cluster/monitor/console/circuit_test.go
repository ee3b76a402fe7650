package console

import (
	"bytes"
	"cmp"
	"os"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
)

// writeHostileCircuit writes the three files of a job whose table and bus are named with markup, a change of the text's
// direction and a terminal escape. web/gate looks for these names.
func writeHostileCircuit(t *testing.T, stem string) {
	const table, bus, logRows = "<img src=x onerror=alert(1)>\u202etable", "</td><script>alert(2)</script>\x1b[2Jbus", 6
	b := air.NewBuilder(field.KoalaBear, table, 2, 0)
	b.AssertEqual(b.Main(1), b.Main(0).Square())
	b.Send(bus, b.Const(1), 1, b.Main(0))
	b.Receive(bus, b.Const(1), 1, b.Next(0))
	c := lookup.Pack(&air.Circuit{Field: field.KoalaBear, Tables: []air.Table{b.Table()}}, []lookup.Rules{{}})
	params := fri.Params{LogBlowup: 2, MaxLogArity: 2, NumQueries: 50}
	s, err := system.NewCustom(c, field.KoalaBear4, merkle.Poseidon2, params, system.DefaultProtocol(merkle.Poseidon2, params))
	if err != nil {
		t.Fatal(err)
	}
	var traces bytes.Buffer
	statement := &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}
	if err := cmp.Or(
		definition.WriteTraces(&traces, []matrix.Matrix{{Width: 2, Values: make([]field.Elem, 2<<logRows)}}),
		os.WriteFile(stem+".traces", traces.Bytes(), 0o600),
		os.WriteFile(stem+".circuit", definition.Encode(s), 0o600),
		os.WriteFile(stem+".statement", definition.EncodeStatement(statement), 0o600),
	); err != nil {
		t.Fatal(err)
	}
}
