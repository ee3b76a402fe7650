package witness

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/platform/plaintext"
)

// JSON reads tokens, where encoding/json's decoding into structs would accept keys in any
// case and repeated ones. Paths in errors start at the root, $.
type JSON struct {
	optional string // the path of a key that may be missing
	d        *json.Decoder
	text     *[]byte // what d reads; a pointer, so that JSON stays comparable
	fault    error
}

// Field is a key of an object and what reads its value.
type Field struct {
	Key  string
	Read func(path string) error
}

// ReadJSON reads the one object that data holds, in whatever encoding editors have saved it
// (package plaintext). limit bounds data, white space included;
// fields are those of the object. Errors wrap fault.
func ReadJSON(data []byte, limit int, fault error, fields func(r *JSON) []Field) error {
	r := &JSON{fault: fault}
	if len(data) > limit {
		return r.Bad("JSON: %d bytes, but the limit is %d; use the binary form", len(data), limit)
	}
	text, err := plaintext.UTF8(data)
	if err != nil {
		return r.Bad("JSON: %v", err)
	}
	r.text, r.d = &text, json.NewDecoder(bytes.NewReader(text))
	r.d.UseNumber()
	if err := r.Object("$", fields(r)); err != nil {
		return err
	}
	if _, err := r.d.Token(); err != io.EOF {
		return r.Bad("JSON: unexpected data follows the witness; remove it")
	}
	return nil
}

// Bad is an error about the file. What the file says goes into it quoted and cut; should
// anything else be long, the message is cut.
func (r *JSON) Bad(format string, a ...any) error {
	return fmt.Errorf("%w: %s", r.fault, plaintext.Cut(fmt.Sprintf(format, a...)))
}

// shown is a token as a message repeats it.
func shown(t json.Token) string {
	switch t := t.(type) {
	case string:
		return plaintext.Quote(t)
	case json.Number:
		return plaintext.Number(t.String())
	case nil:
		return "null"
	}
	return fmt.Sprint(t) // true, false or a bracket
}

// token reads a token of type T.
func token[T any](r *JSON, path, want string) (T, error) {
	t, err := r.d.Token()
	if err != nil {
		var none T
		return none, r.Bad("%s: %s", path, plaintext.ExplainJSON(err, *r.text))
	}
	v, ok := t.(T)
	if !ok {
		return v, r.Bad("%s: %s, want %s", path, shown(t), want)
	}
	return v, nil
}

func (r *JSON) open(path string, delim json.Delim, want string) error {
	d, err := token[json.Delim](r, path, want)
	if err == nil && d != delim {
		err = r.Bad("%s: %v, want %s", path, d, want)
	}
	return err
}

// Object reads an object whose keys are exactly those of fields, in any order.
func (r *JSON) Object(path string, fields []Field) error {
	if err := r.open(path, '{', "an object"); err != nil {
		return err
	}
	seen := make([]bool, len(fields))
	for r.d.More() {
		key, err := token[string](r, path, "a key")
		if err != nil {
			return err
		}
		i := slices.IndexFunc(fields, func(f Field) bool { return f.Key == key })
		switch {
		case i < 0:
			return r.Bad("%s: unknown key %s; remove it", path, plaintext.Quote(key))
		case seen[i]:
			return r.Bad("%s: key %q appears twice; remove the duplicate", path, key)
		}
		seen[i] = true
		if err := fields[i].Read(path + "." + key); err != nil {
			return err
		}
	}
	if _, err := token[json.Delim](r, path, "the end of the object"); err != nil {
		return err
	}
	for i, f := range fields {
		if !seen[i] && path+"."+f.Key != r.optional {
			return r.Bad("%s: key %q is missing; add it", path, f.Key)
		}
	}
	return nil
}

// Optional names the one field of the outermost object that may be missing.
func (r *JSON) Optional(f Field) Field {
	r.optional = "$." + f.Key
	return f
}

// Array reads an array of at most limit elements.
func (r *JSON) Array(path string, limit int, element func(path string) error) error {
	if err := r.open(path, '[', "an array"); err != nil {
		return err
	}
	for i := 0; r.d.More(); i++ {
		if i == limit {
			return r.Bad("%s: more than %d elements; no variant supports that many", path, limit)
		}
		if err := element(fmt.Sprintf("%s[%d]", path, i)); err != nil {
			return err
		}
	}
	_, err := token[json.Delim](r, path, "the end of the array")
	return err
}

// Format reads the name of the file's format, which must be this one.
func (r *JSON) Format(name string) Field {
	return Field{"format", func(path string) error {
		s, err := token[string](r, path, "a string")
		if err == nil && s != name {
			err = r.Bad("%s: %s, want %q", path, plaintext.Quote(s), name)
		}
		return err
	}}
}

// String is a field with a string.
func (r *JSON) String(key string, v *string) Field {
	return Field{key, func(path string) (err error) { *v, err = token[string](r, path, "a string"); return err }}
}

// Bool is a field with true or false.
func (r *JSON) Bool(key string, v *bool) Field {
	return Field{key, func(path string) (err error) { *v, err = token[bool](r, path, "true or false"); return err }}
}

// Uint is a field with an integer of a type's range, without sign, fraction, exponent or
// leading zeros.
func Uint[T ~uint8 | ~uint16 | ~uint32 | ~uint64](r *JSON, key string, v *T) Field {
	return Field{key, func(path string) error {
		n, err := token[json.Number](r, path, "a number")
		if err != nil {
			return err
		}
		u, err := strconv.ParseUint(n.String(), 10, 64)
		*v = T(u)
		if err != nil || strconv.FormatUint(u, 10) != n.String() || uint64(*v) != u {
			return r.Bad("%s: %s, want an integer from 0 to %d in plain digits", path, shown(n), uint64(^T(0)))
		}
		return nil
	}}
}

// Digest is a field with a digest.
func (r *JSON) Digest(key string, v *gadget.Digest) Field {
	return Field{key, func(path string) error { return r.DigestAt(path, v) }}
}

// DigestAt reads a digest, in lower-case hexadecimal.
func (r *JSON) DigestAt(path string, v *gadget.Digest) error {
	s, err := token[string](r, path, "a string")
	if err != nil {
		return err
	}
	if *v, err = gadget.ParseDigest(s); err != nil {
		return r.Bad("%s: %v", path, err)
	}
	return nil
}
