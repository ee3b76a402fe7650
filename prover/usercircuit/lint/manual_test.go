package lint_test

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"rpp-node/prover/usercircuit/lint"
)

func TestManualListsEveryCode(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/circuit-checks.md")
	if err != nil {
		t.Fatal(err)
	}
	var listed []lint.Code
	for _, row := range regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| (?:warning|error)").FindAllSubmatch(page, -1) {
		listed = append(listed, lint.Code(row[1]))
	}
	if want := slices.Sorted(slices.Values(lint.Codes())); !slices.Equal(slices.Sorted(slices.Values(listed)), want) {
		t.Errorf("the page lists %v, want %v", listed, want)
	}
}
