package pipe

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestKeyGuideShowsTheCratesExample(t *testing.T) {
	const root = "../../../../"
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	example := words(string(must(os.ReadFile(root + "prover/rust/examples/key.rs"))))
	steps, _, _ := strings.Cut(string(must(os.ReadFile(root+"docs/use/heavy-circuit.md"))), "## When the circuit changes")
	blocks := regexp.MustCompile("(?s)```rust\n(.*?)```").FindAllStringSubmatch(steps, -1)
	if len(blocks) == 0 {
		t.Fatal("the guide shows no code")
	}
	for _, block := range blocks {
		if !strings.Contains(example, words(block[1])) {
			t.Errorf("the example lacks this code:\n%s", block[1])
		}
	}
}
