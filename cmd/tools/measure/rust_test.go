package main

import (
	"path"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/platform/testenv/paired"
)

// speedOutput has the layout of the speed program's table. Its times are made up.
const speedOutput = `Plonky3 0.8.0, tuned build, 1 threads. The times are medians of whole warm calls.

| shape           | suite         | pairs | upstream ms |    ours ms | ratio | bound | prover   | verdict |
|---|---|---:|---:|---:|---:|---:|---|---|
| keccak-f-14     | poseidon2     |     2 |     4000.00 |    3000.00 | 0.750 |  0.70 | engine   | MISSED  |
| keccak-f-14     | keccak        |     2 |     2000.00 |     500.00 | 0.250 |  0.45 | engine   | ok      |
| masked-7x261    | poseidon2-w16 |     5 |      125.00 |     125.00 | 1.000 |  none | upstream | ok      |
| ten-tables      | poseidon2-w16 |     2 |     6000.00 |    6100.00 | 1.017 |  1.05 | fallback | MISSED  |
`

func TestRowsOfTheSpeedProgram(t *testing.T) {
	source := read(t, path.Join(repository, "prover/rust/conformance/programs/speed/time.rs"))
	if headings := strings.Split(speedOutput, "\n")[2]; !strings.Contains(source, headings) {
		t.Errorf("the speed program no longer prints %q", headings)
	}
	for _, c := range []struct {
		shape, suite   string
		ratio, seconds float64 // 0 for an error
	}{
		{"keccak-f-14", "poseidon2", 0.75, 4},
		{"keccak-f-14", "keccak", 0.25, 2},
		{"masked-7x261", "", 1, 0.125},
		{"ten-tables", "", 0, 0},
		{"cubic-20x4", "keccak", 0, 0},
	} {
		var want []paired.Sample
		if c.ratio != 0 {
			want = []paired.Sample{{Name: "ratio", Value: c.ratio}, {Name: "base", Value: c.seconds}}
		}
		got, err := rustRun{shape: c.shape, suite: c.suite, ratio: "ratio", base: "base"}.parse(speedOutput)
		if !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}
