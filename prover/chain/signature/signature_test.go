package signature

import (
	"errors"
	"fmt"
	"testing"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
)

func message(i int) gadget.Digest {
	return gadget.Hash(gadget.TransactionID, []field.Elem{gadget.Field.FromUint(uint64(i))})
}

func generate(t testing.TB, base uint32, w Window) *Key {
	t.Helper()
	k, err := Generate([32]byte{1, 2, 3}, base, w)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func sign(t testing.TB, k *Key, leaf uint32, m gadget.Digest) *Signature {
	t.Helper()
	s, err := k.Sign(leaf, m)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Every leaf of a window signs: at the ends of the tree, across the middle, and where
// subtrees without genuine leaves begin beside it.
func TestEveryLeafSigns(t *testing.T) {
	keys := map[gadget.Digest]string{}
	for _, w := range []Window{{0, 1}, {0, 2}, {1, 1}, {5, 3}, {Leaves/2 - 2, 5}, {100, 40}, {Leaves - 1, 1}, {Leaves - 3, 3}} {
		for _, base := range []uint32{0, 3 * Leaves, LeafLimit - Leaves} {
			k := generate(t, base, w)
			name := fmt.Sprintf("key from %d, %+v", base, w)
			if other, ok := keys[k.Public()]; ok {
				t.Errorf("%s is the %s", name, other)
			}
			keys[k.Public()] = name
			first, end := k.Leaves()
			if first != base+uint32(w.First) || end != first+uint32(w.Count) {
				t.Errorf("%s: leaves %d to %d", name, first, end)
			}
			for leaf := first; leaf < end; leaf += uint32(max(1, w.Count-1)) {
				if err := Verify(k.Public(), message(1), sign(t, k, leaf, message(1))); err != nil {
					t.Errorf("%s: leaf %d: %v", name, leaf, err)
				}
			}
			for _, leaf := range []uint32{first - 1, end, first ^ Leaves} {
				if _, err := k.Sign(leaf, message(1)); !errors.Is(err, ErrWindow) {
					t.Errorf("%s: leaf %d: %v", name, leaf, err)
				}
			}
		}
	}
}

func TestGenerateRefuses(t *testing.T) {
	for _, c := range []struct {
		base uint32
		w    Window
	}{
		{1, Whole}, {Leaves / 2, Whole}, {LeafLimit, Whole},
		{0, Window{}}, {0, Window{First: 3}}, {0, Window{-1, 2}}, {0, Window{1, Leaves}}, {0, Window{Leaves, 1}}, {0, Window{1, 1<<63 - 1}},
	} {
		if _, err := Generate([32]byte{}, c.base, c.w); !errors.Is(err, ErrWindow) {
			t.Errorf("from %d, %+v: %v", c.base, c.w, err)
		}
	}
}

// A whole key takes a second or two.
func TestWholeKey(t *testing.T) {
	testenv.FullOnly(t, "makes 2^16 leaves")
	k := generate(t, Leaves, Whole)
	for _, place := range []uint32{0, 1, 12345, Leaves - 1} {
		if err := Verify(k.Public(), message(2), sign(t, k, Leaves+place, message(2))); err != nil {
			t.Errorf("place %d: %v", place, err)
		}
	}
}

func TestVerifyRefuses(t *testing.T) {
	k := generate(t, 0, Window{First: 6, Count: 4})
	good := *sign(t, k, 7, message(1))
	modulus := field.Elem(gadget.Field.Modulus())
	other, err := Generate([32]byte{9}, 0, Window{First: 6, Count: 4})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name         string
		key, message gadget.Digest
		change       func(s *Signature)
		want         error
	}{
		{"another message", k.Public(), message(2), func(*Signature) {}, ErrEncoding},
		{"another key", other.Public(), message(1), func(*Signature) {}, ErrEncoding},
		{"another leaf", k.Public(), message(1), func(s *Signature) { s.Leaf++ }, ErrEncoding},
		{"a leaf with this place in the next key", k.Public(), message(1), func(s *Signature) { s.Leaf += Leaves }, ErrEncoding},
		{"the signature of another message", k.Public(), message(1), func(s *Signature) { *s = *sign(t, k, 7, message(2)) }, ErrEncoding},
		{"the salt and values of another message", k.Public(), message(2), func(s *Signature) { s.Salt = sign(t, k, 7, message(2)).Salt }, ErrKey},
		{"another key's signature", k.Public(), message(1), func(s *Signature) {
			*s = *sign(t, other, 7, message(1))
			s.Salt = good.Salt
		}, ErrKey},
		{"values exchanged", k.Public(), message(1), func(s *Signature) { s.Values[3], s.Values[4] = s.Values[4], s.Values[3] }, ErrKey},
		{"siblings exchanged", k.Public(), message(1), func(s *Signature) { s.Path[3], s.Path[4] = s.Path[4], s.Path[3] }, ErrKey},
		{"a leaf without place", k.Public(), message(1), func(s *Signature) { s.Leaf = LeafLimit }, ErrLeaf},
		{"salt not reduced", k.Public(), message(1), func(s *Signature) { s.Salt[3] = modulus }, ErrElement},
		{"value not reduced", k.Public(), message(1), func(s *Signature) { s.Values[59][7] = modulus }, ErrElement},
		{"sibling not reduced", k.Public(), message(1), func(s *Signature) { s.Path[15][0] = modulus }, ErrElement},
	} {
		s := good
		c.change(&s)
		if err := Verify(c.key, c.message, &s); !errors.Is(err, ErrInvalid) || !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
	}
}

// Whichever element of a signature is changed, it is none any more.
func TestEveryElementCounts(t *testing.T) {
	k := generate(t, 0, Window{First: 6, Count: 4})
	s := sign(t, k, 7, message(1))
	elements := []*field.Elem{}
	for i := range s.Salt {
		elements = append(elements, &s.Salt[i])
	}
	for _, digests := range [][]gadget.Digest{s.Values[:], s.Path[:]} {
		for i := range digests {
			for j := range digests[i] {
				elements = append(elements, &digests[i][j])
			}
		}
	}
	for i, e := range elements {
		was := *e
		*e = gadget.Field.Add(was, gadget.Field.FromUint(uint64(i)*77+1))
		if Verify(k.Public(), message(1), s) == nil {
			t.Errorf("element %d changed, and still a signature", i)
		}
		*e = was
	}
	if err := Verify(k.Public(), message(1), s); err != nil {
		t.Error(err)
	}
}

// The steps are the digits of the words, those of the first chains the most significant,
// and only short words of the right sum have an encoding.
func TestEncode(t *testing.T) {
	word := func(v uint32) field.Elem { return gadget.Field.FromUint(uint64(v)) }
	values := [Words]uint32{0x3fffffff, 0x15, 0x20000000, 0x00aaaa80} // 45 + 3 + 2 + 18 steps
	digest := gadget.Digest{word(values[0]), word(values[1]), word(values[2]), word(values[3]), 4: word(99)}
	steps, ok := Encode(digest)
	if !ok {
		t.Fatal("no encoding")
	}
	var got [Words]uint32
	for c, s := range steps {
		got[c%Words] = 4*got[c%Words] + uint32(s)
	}
	if got != values {
		t.Errorf("words %x, want %x", got, values)
	}
	for name, v := range map[string]uint32{
		"a step more":                      0x00aaaa81,
		"a step less":                      0x00aaaa40,
		"a long word":                      0x40aaaa80,
		"a long word with the right sum":   0x40aaaa40,
		"the largest element of the field": gadget.Field.Modulus() - 1,
	} {
		digest[3] = word(v)
		if _, ok := Encode(digest); ok {
			t.Errorf("%s: an encoding", name)
		}
	}
}

func BenchmarkGenerate(b *testing.B) {
	for name, w := range map[string]Window{"whole": Whole, "16 leaves": {First: 3, Count: 16}} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				generate(b, 0, w)
			}
		})
	}
}

func BenchmarkSign(b *testing.B) {
	k := generate(b, 0, Window{Count: 16})
	for i := 0; b.Loop(); i++ {
		sign(b, k, 5, message(i))
	}
}

func BenchmarkVerify(b *testing.B) {
	k := generate(b, 0, Window{Count: 16})
	s := sign(b, k, 5, message(1))
	for b.Loop() {
		if err := Verify(k.Public(), message(1), s); err != nil {
			b.Fatal(err)
		}
	}
}
