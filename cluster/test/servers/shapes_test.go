//go:build linux

package servers

import (
	"bytes"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/shapetest"
)

func TestParticipant(t *testing.T) { Participate(t) }

// designJob leaves the grinding out, whose time depends on chance.
func designJob(t *testing.T, d shapetest.Design) *Job {
	d.Grinding = 0
	circuit, statement, traces := d.Files(t)
	return NewJob(t, circuit, statement, traces)
}

func recursionJob(t *testing.T, logRows int) *Job {
	h := shapetest.H.WithLogRows(logRows)
	h.Grinding = 0
	circuit, statement, traces := h.Files(t)
	return NewJob(t, circuit, statement, traces)
}

// keccakJob has the Keccak AIR with 2^15 rows at blow-up 2.
func keccakJob(t *testing.T, hash merkle.Kind) *Job {
	const logRows = 15
	f, keccak := field.KoalaBear, bench.Circuits()[2]
	params := fri.Params{LogBlowup: 1, MaxLogArity: 3, NumQueries: 100}
	protocol := system.DefaultProtocol(hash, params)
	protocol.Format = system.Format08
	circuit := lookup.Pack(&air.Circuit{Field: f, Tables: keccak.Tables(f)}, []lookup.Rules{{}})
	s, err := system.NewCustom(circuit, field.KoalaBear4, hash, params, protocol)
	must(t, err)
	traces, publics, err := keccak.Sample(f, logRows, 1)
	must(t, err)
	var file bytes.Buffer
	must(t, definition.WriteTraces(&file, traces))
	statement := &verifier.Statement{LogHeights: []int{logRows}, Publics: publics}
	return NewJob(t, definition.Encode(s), definition.EncodeStatement(statement), file.Bytes())
}

// tall has the shape of 'circuits sample' with 2^20 rows.
var tall = shapetest.Design{
	Ext: field.KoalaBear5, Hash: merkle.Poseidon2, LogBlowup: 2, LogArity: 2, Queries: 100,
	Tables: []shapetest.Table{{LogRows: 20, Free: 16, Derived: 48, Terms: 1, Degree: 2}},
}

var shapes = map[string]func(*testing.T) *Job{
	"keccak":           func(t *testing.T) *Job { return keccakJob(t, merkle.Keccak) },
	"keccak-poseidon2": func(t *testing.T) *Job { return keccakJob(t, merkle.Poseidon2) },
	"tall":             func(t *testing.T) *Job { return designJob(t, tall) },
	"A":                func(t *testing.T) *Job { return designJob(t, shapetest.A) },
	"B":                func(t *testing.T) *Job { return designJob(t, shapetest.B) },
}
