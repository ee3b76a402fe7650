package separator

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/keccak"
	"rpp-node/prover/internal/memo"
	"rpp-node/prover/system/challenger"
)

// Separator collects the steps and the label of one protocol.
type Separator struct {
	name string
	f    *field.Field
	types
	steps []step
	label []byte
}

// types has the names of the types of base and extension elements.
type types struct{ base, ext string }

// A step is one interaction of a protocol.
type step struct{ kind, name, size, of string }

// knownTypes spares every proof and every verification the hashes in these names.
var knownTypes memo.Table[*field.Ext, types]

// trinomials are the moduli of the extensions that are not binomial, by degree.
var trinomials = map[int]string{3: "X^3-X-1", 5: "X^5+X^2-1"}

// New begins the separator of a protocol whose challenges lie in x.
func New(name string, x *field.Ext) *Separator {
	return &Separator{name: name, f: x.Base, types: knownTypes.Get(x, func() types { return typesOf(x) })}
}

func typesOf(x *field.Ext) types {
	polynomial := trinomials[x.D]
	if w, ok := x.Binomial(); ok {
		polynomial = fmt.Sprintf("X^%d-%d", x.D, x.Base.Uint(w))
	}
	algebra := func(degree int, basis string) string {
		return fmt.Sprintf("Algebra(%d^%d;%x)", x.Base.Modulus(), degree, keccak.Sum256([]byte(basis)))
	}
	return types{base: algebra(1, "p3-scalar-basis-v1"), ext: algebra(x.D, "p3-power-basis-v1:"+polynomial)}
}

// Label appends numbers to the label.
func (s *Separator) Label(numbers ...int) {
	for _, n := range numbers {
		s.label = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(s.label, 8), uint64(n))
	}
}

func (s *Separator) step(kind, name, size, of string) {
	s.steps = append(s.steps, step{kind, name, size, of})
}

func fixed(n int) string { return "Fixed(" + strconv.Itoa(n) + ")" }

// Commitment adds the step in which the prover sends a Merkle cap.
func (s *Separator) Commitment(name string) { s.step("Atomic Message", name, "Scalar", "Opaque") }

// Element adds the step in which the prover sends one extension element.
func (s *Separator) Element(name string) { s.step("Atomic Message", name, "Scalar", s.ext) }

// Elements adds the step in which the prover sends n extension elements.
func (s *Separator) Elements(name string, n int) { s.step("Atomic Message", name, fixed(n), s.ext) }

// Publics adds the step in which both sides observe n public values.
func (s *Separator) Publics(n int) { s.step("Atomic Public", "public_values", fixed(n), s.base) }

// ProofOfWork adds the step in which the prover grinds.
func (s *Separator) ProofOfWork(name string, bits int) {
	s.step("Atomic Pow", name, fixed(bits), s.base)
}

// Challenge adds the step in which one extension element is drawn.
func (s *Separator) Challenge(name string) { s.step("Atomic Challenge", name, "Scalar", s.ext) }

// Indices adds the step in which n integers of the given number of bits are drawn.
func (s *Separator) Indices(name string, n, bits int) {
	s.step("Atomic Challenge", name, fixed(n), fmt.Sprintf("Bits(%d)", bits))
}

// Protocol adds the two steps between which another protocol runs, with a separator of its own.
func (s *Separator) Protocol(name string) {
	s.step("Begin Protocol", name, "None", "Marker")
	s.step("End Protocol", name, "None", "Marker")
}

// lineBytes is room for a usual line of a pattern.
const lineBytes = 128

// pattern lists the steps in numbered lines. The numbers are padded with zeros to the same width.
func (s *Separator) pattern() []byte {
	text := make([]byte, 0, (len(s.steps)+1)*lineBytes)
	text = fmt.Appendf(text, "Plonky3 Fiat-Shamir Transcript (%d interactions)\n", len(s.steps))
	digits := len(strconv.Itoa(len(s.steps) - 1))
	for i, step := range s.steps {
		number := strconv.Itoa(i)
		for range digits - len(number) {
			text = append(text, '0')
		}
		text = append(text, number...)
		for _, word := range [...]string{step.kind, strconv.Itoa(len(step.name)), step.name, step.size, step.of} {
			text = append(append(text, ' '), word...)
		}
		text = append(text, '\n')
	}
	return text
}

// bytes encodes the separator: the protocol's name, the digest of its steps, and its label.
func (s *Separator) bytes() []byte {
	id := [64]byte{0: 1, 63: byte(len(s.name))}
	copy(id[1:], s.name)
	digest := keccak.Sum256(s.pattern())
	return slices.Concat(id[:], digest[:], binary.BigEndian.AppendUint32(nil, uint32(len(s.label))), s.label, []byte{0x80})
}

// Absorb has the transcript observe the separator: its length, and then its bytes in groups
// that are one byte shorter than an element.
func (s *Separator) Absorb(t challenger.Transcript) {
	encoded := s.bytes()
	elements := make([]field.Elem, 0, len(encoded)/(field.WordBytes-1)+2)
	elements = append(elements, s.f.FromUint(uint64(len(encoded))))
	for group := range slices.Chunk(encoded, field.WordBytes-1) {
		var word [8]byte
		copy(word[:], group)
		elements = append(elements, s.f.FromUint(binary.LittleEndian.Uint64(word[:])))
	}
	t.Observe("separator", elements...)
}
