package shapetest

import (
	"errors"
	"flag"
	"os"
	"testing"

	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/field"
)

var (
	stem    = flag.String("write", "", "write shape H to the files `STEM`.circuit, STEM.statement and STEM.traces")
	logRows = flag.Int("log-rows", H.LogRows, "the logarithm of the rows that -write gives shape H")
)

func TestShapeH(t *testing.T) {
	small := H.WithLogRows(3)
	c := small.System(t).Circuit
	traces := small.Traces()
	if err := c.Check(traces, small.Statement().Publics); err != nil {
		t.Fatal(err)
	}
	for name, row := range map[string][]field.Elem{"main": traces[0].Row(0), "preprocessed": c.Tables[0].Prep[:c.Tables[0].PrepWidth]} {
		for column := range row {
			row[column] ^= 1
			if err := c.Check(traces, small.Statement().Publics); !errors.Is(err, air.ErrWitness) {
				t.Errorf("a change in the %s column %d gives %v", name, column, err)
			}
			row[column] ^= 1
		}
	}

	if *stem == "" {
		return
	}
	circuit, statement, rows := H.WithLogRows(*logRows).Files(t)
	for suffix, file := range map[string][]byte{".circuit": circuit, ".statement": statement, ".traces": rows} {
		if err := os.WriteFile(*stem+suffix, file, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
