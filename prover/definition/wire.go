package definition

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"unicode/utf8"

	"rpp-node/prover/field"
)

const (
	// numberBytes is the size of every number that is not an element of the field.
	numberBytes = 4
	// A file begins with one of these names and the version.
	definitionMagic = "RPPCIRC"
	statementMagic  = "RPPSTMT"
	tracesMagic     = "RPPTRCS"
	magicBytes      = len(definitionMagic) + 1
)

// The newest versions of the definition and of the other two files, for any field.
const newestDefinitionVersion, newestVersion = 3, 2

// kindOfFile names the file that begins with a magic string, for the user who has mixed them up.
var kindOfFile = map[string]string{definitionMagic: "a circuit definition", statementMagic: "a statement", tracesMagic: "a traces file"}

// reader keeps the first error. After an error, every read returns zero values and every list is
// empty, so callers need to look only at the end.
type reader struct {
	rest []byte
	err  error
	// truncated says that the error is an early end of the bytes.
	truncated bool
	version   byte // known after magic
}

func (r *reader) fail(kind error, format string, a ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", kind, fmt.Sprintf(format, a...))
	}
	r.rest = nil
}

func (r *reader) endsInside(what string) {
	r.truncated = r.truncated || r.err == nil
	r.fail(ErrFile, "the file ends inside %s; it may have been truncated", what)
}

// magic reads the first bytes of a file of the given kind.
func (r *reader) magic(want string) {
	found := string(r.rest[:min(len(r.rest), len(want))])
	switch {
	case len(r.rest) == 0:
		r.fail(ErrFile, "the file is empty, but should be %s", kindOfFile[want])
	case found == want:
		if b := r.take("version", magicBytes); b != nil {
			r.version = b[len(want)]
			r.checkVersion(want == definitionMagic)
		}
	case kindOfFile[found] != "":
		r.fail(ErrFile, "the file is %s, but should be %s", kindOfFile[found], kindOfFile[want])
	case bytes.HasPrefix(bytes.TrimLeft(r.rest, "\ufeff \t\r\n"), []byte("{")):
		r.fail(ErrFile, "the file looks like JSON, but should be %s in the binary format; 'rpp-node interop' reads JSON circuits", kindOfFile[want])
	default:
		r.fail(ErrFile, "the file is not %s: it does not begin with %s", kindOfFile[want], want)
	}
}

// checkVersion refuses a version that is unknown, or that belongs to a field of the other width.
func (r *reader) checkVersion(isDefinition bool) {
	oldest, own, newest := byte(version), byte(version), byte(newestVersion)
	if isDefinition {
		oldest, own, newest = plainVersion, hidingVersion, newestDefinitionVersion
	}
	switch {
	case oldest <= r.version && r.version <= own:
	case r.version == 0 || r.version > newest:
		r.fail(ErrFile, "the file has format version %d, but this software version reads up to version %d; use a newer rpp-node", r.version, newest)
	case isDefinition:
		r.fail(ErrFile, "the circuit is over %s, but this function reads circuits over %s", otherFields, ownFields)
	default:
		r.fail(ErrMismatch, "the file is for a circuit over %s, but the definition is over %s", otherFields, ownFields)
	}
}

func (r *reader) take(what string, n int) []byte {
	if n > len(r.rest) {
		r.endsInside(what)
		return nil
	}
	b := r.rest[:n]
	r.rest = r.rest[n:]
	return b
}

func (r *reader) word(what string) uint32 {
	if b := r.take(what, numberBytes); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// number reads a size, which exceeds a limit if it is above most.
func (r *reader) number(what string, most int) int {
	n := r.word(what)
	if uint64(n) > uint64(most) {
		r.fail(ErrTooLarge, "%s: %d, but the limit is %d", what, n, most)
		return 0
	}
	return int(n)
}

// choice reads a number that has a meaning only up to last.
func (r *reader) choice(what string, last int) int {
	n := r.word(what)
	if uint64(n) > uint64(last) {
		r.fail(ErrFile, "%s: %d is not between 0 and %d", what, n, last)
		return 0
	}
	return int(n)
}

// count reads the length of a list whose items take at least size bytes each.
func (r *reader) count(what string, most, size int) int {
	n := r.number(what, most)
	if n > len(r.rest)/size {
		r.endsInside(what)
		return 0
	}
	return n
}

func (r *reader) bytes(what string, most int) []byte { return r.take(what, r.count(what, most, 1)) }

func (r *reader) name(what string) string {
	b := r.bytes(what, MaxNameBytes)
	if !utf8.Valid(b) {
		r.fail(ErrFile, "%s is not UTF-8", what)
	}
	return string(b)
}

// elems reads a list of at most so many elements of f. An empty list is nil.
func (r *reader) elems(f *field.Field, what string, most int) []field.Elem {
	n := r.count(what, most, field.WordBytes)
	if n == 0 {
		return nil
	}
	out := make([]field.Elem, n)
	copy(field.Bytes(out), r.take(what, n*field.WordBytes))
	if !f.Reduced(out) {
		r.fail(ErrFile, "%s: a word is not below the modulus %d", what, f.Modulus())
	}
	return out
}

// end returns the first error, or refuses bytes that are left.
func (r *reader) end() error {
	if len(r.rest) > 0 {
		r.fail(ErrFile, "%d bytes follow the last field", len(r.rest))
	}
	return r.err
}

// writer appends the fields of a file.
type writer struct{ b []byte }

func newWriter(magic string, version byte) *writer { return &writer{append([]byte(magic), version)} }

func (w *writer) words(numbers ...int) {
	for _, n := range numbers {
		w.b = binary.LittleEndian.AppendUint32(w.b, uint32(n))
	}
}

func (w *writer) bytes(b []byte) {
	w.words(len(b))
	w.b = append(w.b, b...)
}

func (w *writer) elems(v []field.Elem) {
	w.words(len(v))
	w.b = append(w.b, field.Bytes(v)...)
}
