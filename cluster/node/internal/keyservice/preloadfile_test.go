package keyservice

import (
	"bytes"
	"maps"
	"os"
	"testing"

	"rpp-node/cluster/node/internal/view"
)

func TestGoldenPreloadFile(t *testing.T) {
	golden, err := os.ReadFile("testdata/preloads.v1.json")
	if err != nil {
		t.Fatal(err)
	}
	want := view.Preloads{"pruning": 1795608000000, "state": 1795608060000}
	if got, err := decodePreloads(golden); !maps.Equal(got, want) || !bytes.Equal(encodePreloads(want), golden) {
		t.Errorf("read %v (%v), and wrote %s", got, err, encodePreloads(want))
	}
	if _, err := decodePreloads(bytes.Replace(golden, []byte("preloads-1"), []byte("preloads-2"), 1)); err == nil {
		t.Error("a later version was accepted")
	}
}
