package pipe

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestGuidesShowTheCratesExamples(t *testing.T) {
	const root = "../../../../"
	words := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for guide, name := range map[string]string{"heavy-circuit.md": "key.rs", "service.md": "service.rs"} {
		example := words(string(must(os.ReadFile(root + "prover/rust/examples/" + name))))
		steps, _, _ := strings.Cut(string(must(os.ReadFile(root+"docs/use/"+guide))), "## When the circuit changes")
		blocks := regexp.MustCompile("(?s)```rust\n(.*?)```").FindAllStringSubmatch(steps, -1)
		if len(blocks) == 0 {
			t.Errorf("%s shows no code", guide)
		}
		for _, block := range blocks {
			if !strings.Contains(example, words(block[1])) {
				t.Errorf("%s lacks this code of %s:\n%s", name, guide, block[1])
			}
		}
	}
}
