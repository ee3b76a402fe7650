package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/pelletier/go-toml/v2"

	"rpp-node/prover/platform/plaintext"
)

// MaxBytes bounds a configuration file.
const MaxBytes = 1 << 20

// Error says which key is wrong, why, and what to write.
type Error struct {
	Key  string // such as listen.api; empty if the file is no TOML
	Why  string
	Line int // 0 if unknown
}

func (e *Error) Error() string {
	s := "configuration"
	if e.Line > 0 {
		s += fmt.Sprintf(", line %d", e.Line)
	}
	if e.Key != "" {
		s += ": " + e.Key
	}
	return s + ": " + e.Why
}

// Read reads a file over the defaults and checks the whole.
func Read(r io.Reader) (Config, error) { return ReadOver(Default(), r) }

// ReadOver is like Read, but the keys that the file lacks have the values of c.
func ReadOver(c Config, r io.Reader) (Config, error) {
	b, err := io.ReadAll(io.LimitReader(r, MaxBytes+1))
	if err != nil {
		return c, err
	}
	if len(b) > MaxBytes {
		return c, &Error{Why: fmt.Sprintf("the file has more than %d bytes, which is too large for a configuration file", MaxBytes)}
	}
	if err := Decode(b, &c, "'rpp-node init --help' lists the keys, and docs/configuration.md describes them"); err != nil {
		return c, err
	}
	return c, c.Check()
}

// KeysIn lists the keys that a valid configuration file has, such as store.keep_proofs.
func KeysIn(file []byte) (keys []string) {
	var sections map[string]map[string]any
	_ = Decode(file, &sections, "") // Read reports an invalid file.
	for name, section := range sections {
		for key := range section {
			keys = append(keys, strings.ToLower(name+"."+key)) // The decoder ignores the case too.
		}
	}
	return keys
}

// Decode reads any TOML that a person has written. keys says where the known keys are listed.
func Decode(b []byte, to any, keys string) error {
	b, err := plaintext.UTF8(b)
	if err != nil {
		return &Error{Why: err.Error()}
	}
	d := toml.NewDecoder(bytes.NewReader(b)).DisallowUnknownFields().EnableUnmarshalerInterface()
	if err := d.Decode(to); err != nil {
		return foreign(explain(err, keys, b), b)
	}
	return nil
}

// foreign adds to the error of a line what web pages and word processors put there in place
// of spaces and quotation marks, and what hardly can be seen.
func foreign(err error, text []byte) error {
	var e *Error
	if !errors.As(err, &e) || e.Line == 0 {
		return err
	}
	lines := strings.Split(string(text), "\n")
	if e.Line > len(lines) {
		return err
	}
	line, _, _ := strings.Cut(lines[e.Line-1], "#")
	if i := strings.IndexAny(line, "\u00a0\u202f\u200b\u201c\u201d\u201e\u2018\u2019"); i >= 0 {
		r, _ := utf8.DecodeRuneInString(line[i:])
		e.Why += fmt.Sprintf("; the line contains %s, probably from pasted text: type plain spaces and quotation marks", character(r))
	}
	return err
}

// firstByte matches how the decoder names a character outside ASCII: by its first byte alone, which
// reads as a different character.
var firstByte = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`U\+00[89A-F][0-9A-F]( '.')?`)
})

// characterAt names the first character outside ASCII from a position on. Both count from 1.
func characterAt(text []byte, line, column int) string {
	lines := bytes.Split(text, []byte("\n"))
	rest := lines[min(max(line, 1), len(lines))-1]
	for _, r := range string(rest[min(max(column-1, 0), len(rest)):]) {
		if r >= utf8.RuneSelf {
			return character(r)
		}
	}
	return "a non-ASCII character"
}

func character(r rune) string {
	if r == '\u00a0' || r == '\u202f' {
		return fmt.Sprintf("%U (a non-breaking space)", r)
	}
	return fmt.Sprintf("%#U", r)
}

// explain turns the decoder's errors into ours.
func explain(err error, keys string, text []byte) error {
	var unknown *toml.StrictMissingError
	if errors.As(err, &unknown) && len(unknown.Errors) > 0 {
		first := unknown.Errors[0]
		line, _ := first.Position()
		return &Error{Key: strings.Join(first.Key(), "."), Why: "unknown key; " + keys, Line: line}
	}
	if line := plaintext.FenceLine(text); line > 0 {
		return &Error{Why: plaintext.FenceAdvice, Line: line}
	}
	var bad *toml.DecodeError
	if errors.As(err, &bad) {
		line, column := bad.Position()
		why := firstByte().ReplaceAllLiteralString(strings.TrimPrefix(bad.Error(), "toml: "), characterAt(text, line, column))
		return &Error{Key: strings.Join(bad.Key(), "."), Why: explainType(why), Line: line}
	}
	return &Error{Why: err.Error()}
}

// Write writes the configuration with a comment on every key.
func (c Config) Write(w io.Writer) error {
	e := toml.NewEncoder(w)
	e.SetIndentTables(false)
	return e.Encode(c)
}
