package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// An ID is accepted as people copy it, and a name keeps its spelling.
func TestIDsAreCleaned(t *testing.T) {
	var c struct {
		First string   `arg:"" type:"id"`
		More  []string `arg:"" type:"id"`
		Force bool
	}
	parser, err := kong.New(&c, Mappers()...)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := parser.Parse([]string{" 0123ABCD… ", "Worker-1", "0123abcd...\r", strings.Repeat("q6ur", 10) + "q6s=", "ABC", "--force"}); err != nil {
		t.Fatal(err)
	}
	if want := []string{"Worker-1", "0123abcd", strings.Repeat("ab", 32), "ABC"}; c.First != "0123abcd" || !slices.Equal(c.More, want) || !c.Force {
		t.Errorf("got %+v, want 0123abcd and %q", c, want)
	}
}
