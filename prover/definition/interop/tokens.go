package interop

import (
	"bytes"
	"encoding/json"
	"io"
)

// tokens returns a function that reads the tokens of b one by one, as json.Decoder.Token does.
// That method runs a whole decoder for each number, so it is used only for invalid JSON, where it
// explains the error. For valid JSON, every number and boolean is reported as true, because the
// caller does not need their values.
func tokens(b []byte) func() (json.Token, error) {
	if json.Valid(b) {
		return (&validJSON{b}).token
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return d.Token
}

// validJSON is the unread rest of a text that json.Valid has accepted.
type validJSON struct{ rest []byte }

func (v *validJSON) token() (json.Token, error) {
	b := v.rest
	for len(b) > 0 && isSeparator(b[0]) {
		b = b[1:]
	}
	if len(b) == 0 {
		return nil, io.EOF
	}
	switch b[0] {
	case '{', '}', '[', ']':
		v.rest = b[1:]
		return json.Delim(b[0]), nil
	case '"':
		return v.text(b)
	}
	n := 1
	for n < len(b) && !isSeparator(b[n]) && b[n] != '}' && b[n] != ']' {
		n++
	}
	if v.rest = b[n:]; b[0] == 'n' {
		return nil, nil
	}
	return true, nil
}

// text reads the string with which b begins.
func (v *validJSON) text(b []byte) (json.Token, error) {
	end, plain := 1, true
	for ; b[end] != '"'; end++ {
		if b[end] == '\\' {
			end, plain = end+1, false
		} else if b[end] >= 0x80 {
			plain = false
		}
	}
	if v.rest = b[end+1:]; plain {
		return string(b[1:end]), nil
	}
	var s string
	err := json.Unmarshal(b[:end+1], &s)
	return s, err
}

func isSeparator(c byte) bool { return c <= ' ' || c == ',' || c == ':' }
