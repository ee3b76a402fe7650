package offline

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/prover/aggregate"
)

func TestItemsOutSavesTheItemsThatItReplaces(t *testing.T) {
	old, err := os.ReadFile("../../../../prover/aggregate/testdata/sample.v1.items.json")
	if err != nil {
		t.Fatal(err)
	}
	dir, next := t.TempDir(), []byte(`{"items":[{}]}`)
	out, saved := filepath.Join(dir, "items.json"), filepath.Join(dir, aggregate.ItemsFileName(old))
	var warnings strings.Builder
	for _, items := range [][]byte{[]byte("not an items file"), old, old, next} {
		if err := (ItemsOutFlags{ItemsOut: out}).WriteItems(&warnings, items); err != nil {
			t.Fatal(err)
		}
	}
	if text := warnings.String(); strings.Count(text, "warning:") != 1 || !strings.Contains(text, saved) {
		t.Errorf("want one warning that names %s, got %q", saved, text)
	}
	if (ItemsOutFlags{ItemsOut: saved}).WriteItems(&warnings, next) == nil {
		t.Error("the copy could be replaced")
	}
	for path, want := range map[string][]byte{out: next, saved: old} {
		if got, err := os.ReadFile(path); !bytes.Equal(got, want) {
			t.Errorf("%s has the wrong contents: %q, %v", path, got, err)
		}
	}
}
