package p3_test

import (
	"bytes"
	"errors"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
	"rpp-node/prover/system/codec"
)

func decodeProof(c *p3.Circuit, st p3.Statement, made []byte) *codec.Proof {
	s := must(definition.Decode(must(c.Export(st)).Definition))
	return must(codec.DecodeOf(s.Codec(), new(codec.MemoryOf[field.E]), made, len(made)))
}

// A terminal of zero confirms the guess that a table has sent nothing.
func TestBlindingHidesThatTablesSendNothing(t *testing.T) {
	var tables []*air.Builder
	var traces []matrix.Matrix
	for range 3 {
		b := air.NewBuilder(field.KoalaBear, "silent", 2, 0)
		b.Send("bus", b.Main(0).Sub(b.Main(1)), 1, b.Const(7))
		tables = append(tables, b)
		traces = append(traces, matrix.New(256, 2))
	}
	st := p3.Statement{LogHeights: []int{8, 8, 8}}
	for _, blind := range []bool{false, true} {
		c := must(p3.Compile(p3.Config{Hiding: true, BlindBuses: blind, AcceptWeaknesses: []string{"revealed-bus"}, Tolerate: []string{"unbounded-count"}}, tables...))
		made := must(c.Prove(t.Context(), st, traces...))
		if err := c.Verify(st, made); err != nil {
			t.Error(err)
		}
		for i, terminal := range decodeProof(c, st, made).Terminals {
			if (*terminal == field.E{}) == blind {
				t.Errorf("blinding %t: table %d has the terminal %v", blind, i, *terminal)
			}
		}
		files := must(c.Export(st, traces...))
		if bytes.Equal(files.Traces, must(c.Export(st, traces...)).Traces) == blind {
			t.Errorf("blinding %t: two exports must differ exactly if they are blinded", blind)
		}
		if revealed := lookup.Gaps(must(definition.Decode(files.Definition)).Circuit, 5); (len(revealed) == 0) != blind {
			t.Errorf("blinding %t: the definition reveals %v", blind, revealed)
		}
	}
}

func TestBlindingBalancesNoOtherMessage(t *testing.T) {
	f := field.KoalaBear
	c := must(p3.Compile(p3.Config{Hiding: true, BlindBuses: true}, permutationTables(f)...))
	traces := permutationTraces(f, 256)
	traces[1].Row(9)[0] = f.FromUint(1000)
	_, err := c.Prove(t.Context(), heights(8), traces...)
	if e, ok := errors.AsType[*p3.BusError](err); !ok || e.Bus != "numbers" || e.Row != 9 {
		t.Error(err)
	}
}
