package plaintext

import (
	"bytes"
	"encoding"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"
	"unicode"
	"unicode/utf8"
)

// ExplainJSON words an error of encoding/json about a UTF-8 text for the person who wrote the
// text: without the names of Go types, and with the line of a syntax error if there are several.
func ExplainJSON(err error, text []byte) string {
	var syntax *json.SyntaxError
	var mismatch *json.UnmarshalTypeError
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return "unexpected EOF: the JSON text ends early"
	case errors.As(err, &mismatch):
		found := "found " + jsonKinds.Replace(mismatch.Value) + ", want " + jsonKind(mismatch.Type)
		if mismatch.Field == "" {
			return found
		}
		return mismatch.Field + ": " + found
	case errors.As(err, &syntax):
		// Only this error has the offset at which the wrong character begins, counted from the start of the text.
		again := jsonv2.Unmarshal(text, new(jsontext.Value), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
		if exact, ok := errors.AsType[*jsontext.SyntacticError](again); ok {
			return explainSyntax(exact, text)
		}
	}
	return strings.TrimPrefix(err.Error(), "json: ")
}

var jsonKinds = strings.NewReplacer("number ", "", "number", "a number", "string", "a string", "array", "an array", "object", "an object", "bool", "true or false")

// jsonKind says which JSON values a Go type takes.
func jsonKind(t reflect.Type) string {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return "a string"
	}
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Pointer:
		return jsonKind(t.Elem())
	case zero.CanUint():
		return fmt.Sprintf("an integer from 0 to %d", ^uint64(0)>>(64-t.Bits()))
	case zero.CanInt():
		return fmt.Sprintf("an integer of at most %d bits", t.Bits())
	case zero.CanFloat():
		return "a number"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.String:
		return "a string"
	case t.Kind() == reflect.Slice, t.Kind() == reflect.Array:
		return "an array"
	}
	return "an object"
}

func explainSyntax(e *jsontext.SyntacticError, text []byte) string {
	if line := FenceLine(text); line > 0 {
		return fmt.Sprintf("line %d: %s", line, FenceAdvice)
	}
	at := min(int(e.ByteOffset), len(text))
	why := e.Err.Error()
	switch r, _ := utf8.DecodeRune(text[at:]); {
	case errors.Is(e, io.ErrUnexpectedEOF):
		return "unexpected EOF: the JSON text ends early"
	case r == '/' || r == '#':
		why = "JSON has no comments; remove the comment"
	case r >= utf8.RuneSelf:
		why = Misplaced(r)
	}
	if !bytes.Contains(bytes.TrimSpace(text), []byte("\n")) {
		return why
	}
	return fmt.Sprintf("line %d: %s", 1+bytes.Count(text[:at], []byte("\n")), why)
}

// Misplaced describes a character outside ASCII that stands where a format allows none. Parsers
// tend to name only its first byte, which reads as a different character.
func Misplaced(r rune) string {
	switch {
	case r == '\u00a0', r == '\u202f':
		return fmt.Sprintf("found a non-breaking space (%U); type a plain space", r)
	case unicode.IsSpace(r), unicode.Is(unicode.Cf, r):
		return fmt.Sprintf("found an invisible character (%U); remove it or type a plain space", r)
	case unicode.Is(unicode.Quotation_Mark, r):
		return fmt.Sprintf("found a typographic quotation mark (%U); type plain quotation marks", r)
	}
	return fmt.Sprintf("the character %U is not allowed here", r)
}

// FormatInHead checks the first bytes of a longer JSON text for errors of encoding and syntax, up
// to the end of the first value. It returns the value's "format" key if that is among those bytes.
func FormatInHead(head []byte) (format string, err error) {
	text, err := UTF8(head)
	for cut := 1; err != nil && cut < min(utf8.UTFMax, len(head)); cut++ { // The last character may be incomplete.
		if shorter, failed := UTF8(head[:len(head)-cut]); failed == nil {
			text, err = shorter, nil
		}
	}
	if err != nil {
		return "", err
	}
	d := json.NewDecoder(bytes.NewReader(text))
	if open, err := d.Token(); err == nil && open == json.Delim('{') {
		for err == nil && d.More() {
			var key json.Token
			if key, err = d.Token(); err == nil && key == "format" {
				err = d.Decode(&format)
			} else if err == nil {
				err = d.Decode(new(json.RawMessage))
			}
		}
	}
	var syntax *json.SyntaxError
	if err := json.NewDecoder(bytes.NewReader(text)).Decode(new(json.RawMessage)); errors.As(err, &syntax) {
		return "", errors.New(ExplainJSON(err, text))
	}
	return format, nil
}
