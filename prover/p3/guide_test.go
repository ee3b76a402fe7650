package p3_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Every block of code in the guide and its reference must consist of lines of one tested file, in the same order.
func TestGuideShowsTestedCode(t *testing.T) {
	sources := []string{
		"example_test.go", "../../cluster/client/example_circuit_test.go", "../../cluster/client/example_service_test.go",
		"../rust/tests/local/go_library.rs", "../rust/tests/local/blinding.rs",
	}
	asExample := strings.NewReplacer("package main", "package p3_test", "func main()", "func Example()")
	page := asExample.Replace(string(must(os.ReadFile("../../docs/use/go.md"))) + string(must(os.ReadFile("../../docs/reference/go-library.md"))))
	blocks := regexp.MustCompile("(?s)```(?:go|rust|text)\n(.*?)```").FindAllStringSubmatch(page, -1)
	service := string(must(os.ReadFile("../../docs/use/service.md")))
	blocks = append(blocks, regexp.MustCompile("(?s)```go\n(.*?)```").FindAllStringSubmatch(service, -1)...)
	hiding := string(must(os.ReadFile("../../docs/use/zero-knowledge.md")))
	blocks = append(blocks, regexp.MustCompile("(?s)```rust\n(.*?)```").FindAllStringSubmatch(hiding, -1)...)
	if len(blocks) == 0 {
		t.Fatal("the guide has no code")
	}
	for _, block := range blocks {
		if !slices.ContainsFunc(sources, func(name string) bool { return hasLines(string(must(os.ReadFile(name))), block[1]) }) {
			t.Errorf("no example has this code:\n%s", block[1])
		}
	}
}

func hasLines(source, lines string) bool {
	for line := range strings.Lines(lines) {
		_, rest, found := strings.Cut(source, strings.TrimSpace(line))
		if !found {
			return false
		}
		source = rest
	}
	return true
}
