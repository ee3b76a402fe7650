package keycmd

import (
	"regexp"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestKeysOfASilentNodeAreNotCounted(t *testing.T) {
	var out strings.Builder
	err := printFamilies(&out, &rppv1.CoverageResponse{Keys: []*rppv1.KeyCoverage{
		{Family: "pruning", Nodes: map[string]string{"a": "ready", "b": "ready", "c": "unknown"}},
		{Family: "pruning", Nodes: map[string]string{"a": "ready", "b": "missing", "c": "unknown"}},
	}})
	if err != nil || !regexp.MustCompile(`(?m)^pruning .* 2/2 +1/2 +unknown *$`).MatchString(out.String()) {
		t.Errorf("error %v, table:\n%s", err, &out)
	}
}
