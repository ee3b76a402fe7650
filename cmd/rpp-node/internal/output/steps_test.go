package output

import (
	"encoding/json"
	"os"
	"testing"
)

// The console's gate checks the page against the same file.
func TestShardsAndStepsAreWrittenAsInTheConsole(t *testing.T) {
	var vectors struct {
		Shards []struct {
			Of   []uint32
			Text string
		}
		Steps map[string]string
	}
	b, err := os.ReadFile("../../../../cluster/monitor/console/testdata/wording.json")
	if err == nil {
		err = json.Unmarshal(b, &vectors)
	}
	if err != nil || len(vectors.Shards) == 0 {
		t.Fatalf("no vectors: %v", err)
	}
	for _, v := range vectors.Shards {
		if got := Shards(v.Of); got != v.Text {
			t.Errorf("the shards %v are written as %q, want %q", v.Of, got, v.Text)
		}
	}
	for name, want := range vectors.Steps {
		if got := StepName(name); got != want {
			t.Errorf("the step %s is called %q, want %q", name, got, want)
		}
	}
	for name := range stepNames {
		if vectors.Steps[name] == "" {
			t.Errorf("the step %s has no vector, so the console may call it differently", name)
		}
	}
}
