package load

import (
	_ "embed"
	"errors"
	"strings"
	"testing"
)

//go:embed testdata/split_v1.jsonl
var goldenSplit string

func TestSplitIsReadAndChecked(t *testing.T) {
	if got, err := rewritten(goldenSplit); got != goldenSplit {
		t.Errorf("%v\n%s", err, got)
	}
	for _, c := range [][3]string{
		{`"blocks":16`, `"blocks":3`, "line 3: shape: "},
		{`"repeated":0.04`, `"repeated":0.8`, "line 3: shape: "},
		{`"workers_max":8`, `"workers_max":-1`, "line 3: workers_max"},
	} {
		if _, err := rewritten(strings.ReplaceAll(goldenSplit, c[0], c[1])); !errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%v, want %q", err, c[2])
		}
	}
}

func TestBasicLines(t *testing.T) {
	r, err := Decode([]byte(goldenSplit))
	if err != nil {
		t.Fatal(err)
	}
	job, _ := Line{Job: &r.Jobs[0]}.Basic().Encode()
	fleet, _ := Line{Fleet: &r.Fleets[0]}.Basic().Encode()
	if !strings.HasSuffix(string(job), `"memory_bytes":4000000000}}`+"\n") || !strings.Contains(string(fleet), `"split_max":4,`) {
		t.Errorf("%s%s", job, fleet)
	}
	if r.Jobs[0].Split.WorkersMax != 8 || r.Fleets[0].Limits.SplitMax != 16 {
		t.Error("the original lines have changed")
	}
}
