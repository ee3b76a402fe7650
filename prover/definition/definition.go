package definition

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/air"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/system"
)

// Encode returns the definition file of a system that system.NewCustom has made. The file has
// the preprocessed values if the system has them.
func Encode(s *system.System) []byte {
	w := &writer{EncodeBody(s)}
	if !HasValues(s) {
		w.words(0)
		return w.b
	}
	w.words(1)
	return appendValues(w.b, s)
}

// Fingerprint names a circuit: it is the BLAKE3 digest of the body of its definition. A system with
// preprocessed columns must have their commitment, which binds their values.
func Fingerprint(s *system.System) [32]byte { return blake3.Sum256(EncodeBody(s)) }

// EncodeBody returns the body of a definition, which lacks the preprocessed values.
func EncodeBody(s *system.System) []byte {
	w := newWriter(definitionMagic, plainVersion)
	if s.Hides() {
		w = newWriter(definitionMagic, hidingVersion)
	}
	w.scheme(s)
	w.hiding(s.Hiding())
	w.words(len(s.Circuit.Tables))
	var commitment []byte
	if len(s.PrepCap) > 0 {
		commitment = s.Codec().EncodeCap(nil, s.PrepCap)
	}
	w.b = slices.Grow(w.b, tablesBytes(s.Circuit)+numberBytes+len(commitment))
	for i := range s.Circuit.Tables {
		w.table(&s.Circuit.Tables[i])
	}
	w.bytes(commitment)
	return w.b
}

// Decode reads a definition file from memory.
func Decode(file []byte) (*system.System, error) {
	return Read(bytes.NewReader(file), int64(len(file)))
}

// Read reads a definition file of the given size. If the file has both a preprocessed commitment
// and the values, Read does not compare them: engine.NewKey does.
func Read(file io.ReaderAt, size int64) (*system.System, error) {
	if size > MaxBytes {
		return nil, fmt.Errorf("%w: the definition has %d bytes, but the limit is %d", ErrTooLarge, size, int64(MaxBytes))
	}
	s, hasValues, at, err := readBody(file, size)
	switch {
	case err != nil:
		return nil, err
	case hasValues && !s.HasPreprocessed():
		return nil, fmt.Errorf("%w: the definition announces preprocessed values, but no table has preprocessed columns", ErrFile)
	case hasValues:
		if err := ReadValues(io.NewSectionReader(file, at, size-at), size-at, s); err != nil {
			return nil, err
		}
	case at != size:
		return nil, fmt.Errorf("%w: %d bytes follow the last field", ErrFile, size-at)
	case s.HasPreprocessed() && s.PrepCap == nil:
		return nil, fmt.Errorf("%w: the definition has neither the preprocessed commitment nor the values", ErrFile)
	}
	return s, nil
}

// readBody reads the body of a definition file and the flag after it, and returns where the flag ends. Most bodies are
// short, so it first tries the beginning of the file, instead of also copying the preprocessed values.
func readBody(file io.ReaderAt, size int64) (s *system.System, hasValues bool, end int64, err error) {
	const shortBodyBytes = 1 << 20
	for _, most := range []int{shortBodyBytes, MaxBodyBytes + numberBytes} {
		head, err := readHead(file, size, definitionMagic, most)
		if err != nil {
			return nil, false, 0, err
		}
		r := &reader{rest: head}
		if s, err = r.body(nil); err == nil {
			hasValues = r.hasValues()
			err = r.err
		}
		if !r.truncated || size == int64(len(head)) {
			return s, hasValues, int64(len(head) - len(r.rest)), err
		}
	}
	return nil, false, 0, fmt.Errorf("%w: the body of the definition exceeds the limit of %d bytes", ErrTooLarge, MaxBodyBytes)
}

// hasValues reads the flag that follows the body.
func (r *reader) hasValues() bool { return r.choice("the flag of the preprocessed values", 1) == 1 }

// readHead returns at most so many bytes from the start of a file. It reads nothing more of a
// file that does not begin with the magic string.
func readHead(file io.ReaderAt, size int64, magic string, most int) (head []byte, err error) {
	if err := required.NonNil("file", file); err != nil {
		return nil, err
	}
	const sample = 64 // enough to recognise JSON
	for _, n := range []int{sample, most} {
		head = make([]byte, min(size, int64(n)))
		if got, err := file.ReadAt(head, 0); got < len(head) {
			return nil, err
		}
		r := reader{rest: head}
		if r.magic(magic); r.err != nil {
			return nil, r.err
		}
	}
	return head, nil
}

// DecodeBody reads the body of a definition. ReadValues adds the preprocessed values.
func DecodeBody(body []byte) (*system.System, error) { return DecodeBodyIf(body, nil) }

// DecodeBodyIf is DecodeBody for a caller with stricter limits. If accept is not nil, it is shown the
// tables before they are validated and laid out, and an error from it is returned. Up to that point,
// the decoder takes only a small multiple of the body's size in memory.
func DecodeBodyIf(body []byte, accept func(*air.Circuit) error) (*system.System, error) {
	if len(body) > MaxBodyBytes {
		return nil, fmt.Errorf("%w: the body of the definition has %d bytes, but the limit is %d", ErrTooLarge, len(body), MaxBodyBytes)
	}
	r := &reader{rest: body}
	s, err := r.body(accept)
	if err == nil {
		err = r.end()
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// bodyFields reads the fields of a body, without validating the circuit.
func (r *reader) bodyFields() (s scheme, c *air.Circuit, commitment []byte) {
	r.magic(definitionMagic)
	s = r.scheme()
	s.protocol.Hiding = r.hiding()
	if r.err != nil {
		return s, nil, nil
	}
	limits := air.PackedLimits()
	c = &air.Circuit{Field: s.ext.Base}
	for i := range r.count("the tables", limits.Tables, tableBytes) {
		c.Tables = append(c.Tables, r.table(i, &limits))
	}
	return s, c, r.bytes("the preprocessed commitment", MaxBodyBytes)
}

func (r *reader) body(accept func(*air.Circuit) error) (*system.System, error) {
	scheme, c, commitment := r.bodyFields()
	if r.err != nil {
		return nil, r.err
	}
	if accept != nil {
		if err := accept(c); err != nil {
			return nil, err
		}
	}
	s, err := system.OpenCustom(c, scheme.ext, scheme.hash, scheme.fri, scheme.protocol)
	if err != nil {
		return nil, err
	}
	var chunks int
	for i := range c.Tables {
		chunks += 1 << c.Tables[i].LogChunks
	}
	if chunks > MaxChunks {
		return nil, fmt.Errorf("%w: the tables have %d quotient chunks, but the limit is %d", ErrTooLarge, chunks, MaxChunks)
	}
	for i := range c.Tables {
		if t := &c.Tables[i]; t.PrepLogHeight+s.LogExtension(i) > c.Field.TwoAdicity() {
			return nil, fmt.Errorf("%w: %s: its LDE has more than the 2^%d rows that %s allows", ErrTooLarge, c.TableLabel(i), c.Field.TwoAdicity(), c.Field.Name())
		}
	}
	if n := ValuesBytes(s); n > MaxValuesBytes {
		return nil, fmt.Errorf("%w: the preprocessed values have %d bytes, but the limit is %d", ErrTooLarge, n, int64(MaxValuesBytes))
	}
	if len(commitment) == 0 {
		return s, nil
	}
	if s.PrepCap, err = s.Codec().DecodeCap(commitment); err != nil || len(s.PrepCap) == 0 || !s.HasPreprocessed() {
		return nil, fmt.Errorf("%w: the preprocessed commitment is malformed, or no table has preprocessed columns", ErrFile)
	}
	return s, nil
}
