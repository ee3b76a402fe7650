package main

import (
	"bytes"
	"os"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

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

// secretCell is the value in the first row of a secret column. No output may show it.
const secretCell = 1234567000

// scriptHiding writes the files of a circuit with two tables. The first table counts up from a
// secret, and looks up its second column in the preprocessed column of the second table. The keys
// of the map below change the circuit. "stray" makes one lookup ask for the secret.
func scriptHiding(ts *testscript.TestScript, neg bool, args []string) {
	synopsis(ts, !neg && len(args) >= 1, "hiding NAME [KEY=NUMBER]...")
	o := map[string]int{"log-rows": 7, "width": 2, "degree": 4, "codewords": 8, "salt": 4, "fri-salt": 5, "stray": 0}
	for _, arg := range args[1:] {
		key, value, _ := strings.Cut(arg, "=")
		n, err := strconv.Atoi(value)
		_, known := o[key]
		synopsis(ts, known && err == nil, "hiding NAME [KEY=NUMBER]...")
		o[key] = n
	}
	const logRange = 6
	f := field.KoalaBear
	count := air.NewBuilder(f, "count", o["width"], 0)
	count.When(count.Transition(), func() { count.AssertEqual(count.Next(0), count.Main(0).Add(count.Const(1))) })
	count.Send("range", count.Const(1), 1, count.Main(1))
	counts := matrix.Matrix{Values: make([]field.Elem, o["width"]<<o["log-rows"]), Width: o["width"]}
	uses := matrix.Matrix{Values: make([]field.Elem, 1<<logRange), Width: 1}
	for i := range counts.Height() {
		small := i % uses.Height()
		counts.Row(i)[0], counts.Row(i)[1] = f.FromUint(secretCell+uint64(i)), f.FromUint(uint64(small))
		uses.Values[small] = f.Add(uses.Values[small], f.One())
	}
	if o["stray"] != 0 {
		counts.Row(0)[1] = f.FromUint(secretCell)
	}
	offer := air.NewBuilder(f, "range", 1, 0)
	values := make([]field.Elem, uses.Height())
	for i := range values {
		values[i] = f.FromUint(uint64(i))
	}
	offer.SetPreprocessed(1, values)
	offer.Provide("range", offer.Main(0), offer.Prep(0))

	rules := lookup.Rules{HintRaises: true, Hiding: true}
	c := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{count.Table(), offer.Table()}}, []lookup.Rules{rules, rules})
	params := fri.Params{LogBlowup: 3, MaxLogArity: 2, NumQueries: 16}
	protocol := system.DefaultProtocol(merkle.Keccak, params)
	protocol.Format, protocol.Hiding = system.Format08, system.Hiding{RandomCodewords: 8, Salt: o["salt"], FoldSalt: o["fri-salt"]}
	s, err := system.NewCustom(c, field.ChallengeExt(f, o["degree"]), merkle.Keccak, params, protocol)
	ts.Check(err)
	s.Custom.Hiding.RandomCodewords = o["codewords"] // NewCustom would refuse too few.
	s.PrepSalts = system.Salts{nil, make([]field.Elem, s.PrepSaltElements(1))}

	var traces bytes.Buffer
	ts.Check(definition.WriteTraces(&traces, []matrix.Matrix{counts, uses}))
	statement := &verifier.Statement{LogHeights: []int{o["log-rows"], logRange}, Publics: make([][]field.Elem, 2)}
	for suffix, b := range map[string][]byte{".circuit": definition.Encode(s), ".statement": definition.EncodeStatement(statement), ".traces": traces.Bytes()} {
		ts.Check(os.WriteFile(ts.MkAbs(args[0]+suffix), b, 0o600))
	}
}
