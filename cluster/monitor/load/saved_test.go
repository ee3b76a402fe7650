package load

import (
	"errors"
	"strings"
	"testing"
)

func TestErrorsAreForPeople(t *testing.T) {
	const head = `{"format":"rpp-load-1"}` + "\n"
	for text, want := range map[string]string{
		head + head:                      "line 2: a second recording begins here",
		head + "\ufeff" + head:           "line 2: a second recording begins here",
		head + `{"job":{"at_ms":"now"}}`: "line 2: job.at_ms: found a string, want an integer",
		head + "[]":                      "line 2: found an array, want an object",
		"```\n" + head:                   "line 1: found a Markdown code fence",
		"# last week\n" + head:           "line 1: JSON has no comments",
	} {
		if _, err := Decode([]byte(text)); !errors.Is(err, ErrFormat) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}
