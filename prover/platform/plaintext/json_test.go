package plaintext

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestExplainJSON(t *testing.T) {
	type inner struct {
		Count uint8 `json:"count"`
	}
	for text, want := range map[string]string{
		`{"inner":{"count":"1"}}`: "inner.count: found a string, want an integer from 0 to 255",
		`{"inner":{"count":256}}`: "inner.count: found 256, want an integer from 0 to 255",
		`{"inner":[]}`:            "inner: found an array, want an object",
		`7`:                       "found a number, want an object",
		`{"inner":`:               "unexpected EOF: the JSON text ends early",
		"{\n\"C:\\dir\":1}":       "line 2: invalid escape sequence `\\d` in string",
		"{\n\"a\":1 // note\n}":   "line 2: JSON has no comments; remove the comment",
		"{\n# note\n}":            "line 2: JSON has no comments; remove the comment",
		"{\u201cinner\u201d:{}}":  "found a typographic quotation mark (U+201C); type plain quotation marks",
		"{\n\n\u00a0}":            "line 3: found a non-breaking space (U+00A0); type a plain space",
	} {
		var v struct {
			Inner *inner `json:"inner"`
		}
		if got := ExplainJSON(json.NewDecoder(strings.NewReader(text)).Decode(&v), []byte(text)); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
