package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"rpp-node/prover/platform/plaintext"
)

// MaxBytes bounds a scenario file.
const MaxBytes = 1 << 20

// Read reads a scenario, in the encodings that editors use. A key that no scenario has is
// named, with its line, and so is a value that makes no sense.
func Read(b []byte) (*Scenario, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("the file has more than %d bytes", MaxBytes)
	}
	b, err := plaintext.UTF8(b)
	if err != nil {
		return nil, err
	}
	s := defaults()
	if err := Decode(b, &s, true); err != nil {
		return nil, err
	}
	if err := s.Check(); err != nil {
		return nil, err
	}
	return &s, nil
}

// Decode reads one document, JSON or YAML, into v. Keys must be spelt exactly and stand once;
// if all must be known, no other may stand.
func Decode(b []byte, v any, known bool) error {
	err := decode(b, v, known)
	if line := plaintext.FenceLine(b); err != nil && line > 0 {
		return fmt.Errorf("line %d: %s", line, plaintext.FenceAdvice)
	}
	return err
}

func decode(b []byte, v any, known bool) error {
	if isJSON(b) {
		b = requoted(plain(b))
	}
	d := yaml.NewDecoder(bytes.NewReader(b))
	d.KnownFields(known)
	switch err := d.Decode(v); {
	case errors.Is(err, io.EOF):
		return errors.New("the file is empty")
	case err != nil:
		return explain(err)
	}
	if err := d.Decode(new(yaml.Node)); !errors.Is(err, io.EOF) {
		return errors.New("unexpected data after the end of the scenario")
	}
	return nil
}

var (
	unknownKey = regexp.MustCompile(`^line (\d+): field (.*) not found in type .*$`)
	goType     = regexp.MustCompile(` into (\S+)$`)
)

// kinds are what people call the types that the decoder speaks of.
var kinds = []struct{ prefix, name string }{
	{"uint", "a whole number"}, {"int", "a whole number"}, {"*uint", "a whole number"}, {"*int", "a whole number"},
	{"float", "a number"}, {"*float", "a number"}, {"bool", "true or false"}, {"string", "a text"},
	{"[]", "a list"},
}

// explain says what the decoder means, in the words of a scenario.
func explain(err error) error {
	var problems []*yaml.LoadError
	if all, ok := errors.AsType[*yaml.LoadErrors](err); ok {
		problems = all.Errors
	} else if one, ok := errors.AsType[*yaml.LoadError](err); ok {
		problems = append(problems, one)
	} else {
		return errors.New(plaintext.Cut(strings.TrimPrefix(err.Error(), "yaml: ")))
	}
	var lines []string
	for _, problem := range problems {
		e := fmt.Sprintf("line %d: %s", problem.Mark.Line, problem.Message)
		if m := unknownKey.FindStringSubmatch(e); m != nil {
			e = fmt.Sprintf("line %s: unknown key %s", m[1], plaintext.Quote(m[2]))
		}
		e = goType.ReplaceAllStringFunc(e, func(t string) string {
			t = strings.TrimPrefix(t, " into ")
			for _, k := range kinds {
				if strings.HasPrefix(t, k.prefix) {
					return ", want " + k.name
				}
			}
			return ", want a group of keys"
		})
		lines = append(lines, strings.Replace(strings.Replace(e, "cannot construct !!", "found ", 1), "`", "'", -1))
	}
	return errors.New(plaintext.Cut(strings.Join(lines, "; ")))
}

// isJSON says whether a text is an object of JSON, behind comments perhaps.
func isJSON(b []byte) bool {
	b = bytes.TrimSpace(plain(b))
	return len(b) > 0 && b[0] == '{'
}

// plain takes comments out of JSON, and tabs, which YAML has no use for. Every line stays
// where it is.
func plain(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for i := 0; i < len(b); i++ {
		rest := b[i:]
		switch {
		case b[i] == '"':
			n := quoted(rest)
			out = append(out, rest[:n]...)
			i += n - 1
		case bytes.HasPrefix(rest, []byte("//")):
			n := bytes.IndexByte(rest, '\n')
			if n < 0 {
				return out
			}
			i += n - 1
		case bytes.HasPrefix(rest, []byte("/*")):
			n := bytes.Index(rest[2:], []byte("*/"))
			if n < 0 {
				return append(out, rest...)
			}
			out = append(out, bytes.Repeat([]byte{'\n'}, bytes.Count(rest[:n+2], []byte{'\n'}))...)
			i += n + 3
		case b[i] == '\t', b[i] == '\r':
			out = append(out, ' ')
		default:
			out = append(out, b[i])
		}
	}
	return out
}

// requoted writes the strings of a JSON text so that a YAML parser reads the same values. YAML has no
// surrogate pairs, and refuses or changes some characters that JSON allows without an escape.
func requoted(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for len(b) > 0 {
		n := 1
		switch b[0] {
		case '"':
			n = quoted(b)
		case '\'': // A text in YAML's flow style may have strings without escapes.
			n = 2 + bytes.IndexByte(b[1:], '\'')
		}
		if text := ""; b[0] == '"' && json.Unmarshal(b[:n], &text) == nil {
			out = strconv.AppendQuote(out, text)
		} else {
			out = append(out, b[:n]...)
		}
		b = b[n:]
	}
	return out
}

// quoted is the length of the string that b begins with.
func quoted(b []byte) int {
	for i := 1; i < len(b); i++ {
		switch b[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return len(b)
}
