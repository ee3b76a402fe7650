package main

import (
	"strings"
	"testing"
)

func TestEveryCodeIsDescribed(t *testing.T) {
	text, err := page("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []string{"| 20 | ", "| `E400-runtime` | 4 | ", "| `C204-witness` | 1 | ", "| `C301-queue-full` | 4 | ", "| `J013-min-version` | ", "| `V052-balance` | "} {
		if strings.Count(text, "\n"+row) != 1 {
			t.Errorf("want one row that begins with %q", row)
		}
	}
}

func TestMissingAndSurplusDescriptionsAreErrors(t *testing.T) {
	err := sameCodes([]string{"new", "kept"}, map[string]bool{"kept": true, "old": true})
	if want := "new has no description\nold is described, but is not a code"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
}
