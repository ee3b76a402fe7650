package witness

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

var errFile = errors.New("bad file")

// sample is a signature whose elements all differ.
func sample() *signature.Signature {
	n := uint32(0)
	next := func() field.Elem { n++; return gadget.Field.FromUint(uint64(n) * 1e6) }
	s := &signature.Signature{Leaf: 1<<24 - 1}
	for i := range s.Salt {
		s.Salt[i] = next()
	}
	for _, list := range [][]gadget.Digest{s.Values[:], s.Path[:]} {
		for i := range list {
			for k := range list[i] {
				list[i][k] = next()
			}
		}
	}
	return s
}

func readSignature(text string) (*signature.Signature, error) {
	s := new(signature.Signature)
	err := ReadJSON([]byte(text), 1<<16, errFile, func(r *JSON) []Field { return []Field{r.Signature("s", s)} })
	return s, err
}

var binaryHeader = Header{Family: "test", Magic: "12345678", Version: 3}

func takeSignature(b []byte) (*signature.Signature, error) {
	s := new(signature.Signature)
	r, variant := OpenBinary(b, 1<<16, errFile, &binaryHeader)
	r.Signature("s", s)
	if err := r.Close(); err != nil {
		return nil, err
	}
	if variant != "small" {
		return nil, fmt.Errorf("variant %q", variant)
	}
	return s, nil
}

func TestSignature(t *testing.T) {
	s := sample()
	text := fmt.Sprintf(`{"s": %s}`, AppendSignatureJSON(nil, s))
	if back, err := readSignature(text); err != nil || *back != *s {
		t.Errorf("JSON: another signature comes back (%v)", err)
	}
	raw := AppendSignature(binaryHeader.Append(nil, "small"), s)
	if back, err := takeSignature(raw); err != nil || *back != *s {
		t.Errorf("binary: another signature comes back (%v)", err)
	}
	if n := len(AppendSignature(nil, s)); n != SignatureBytes {
		t.Errorf("%d bytes, want %d", n, SignatureBytes)
	}
	for n := range raw {
		if _, err := takeSignature(raw[:n]); !errors.Is(err, errFile) {
			t.Fatalf("the first %d bytes of %d: %v", n, len(raw), err)
		}
	}

	last := fmt.Sprintf(`, "%s"]}`, s.Path[signature.Depth-1])
	for _, c := range []struct{ name, old, new, says string }{
		{"salt in capitals", "40", "4A", "lower-case"},
		{"salt too short", `"salt": "`, `"salt": "00`, "4 elements"},
		{"leaf too large", "16777215", "4294967296", "from 0 to 4294967295"},
		{"a sibling fewer", last, "]}", "$.s.path: 15 digests, want 16"},
		{"a sibling more", last, last[:len(last)-2] + last, "more than 16"},
		{"a value not reduced", `"values": ["`, `"values": ["ffffffff`, "$.s.values[0]"},
	} {
		corrupted := strings.Replace(text, c.old, c.new, 1)
		if corrupted == text {
			t.Fatalf("%s: nothing was replaced", c.name)
		}
		if _, err := readSignature(corrupted); !errors.Is(err, errFile) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want an error that says %q", c.name, err, c.says)
		}
	}

	salt := len(raw) - SignatureBytes + 4
	for name, at := range map[string]int{"salt, element 0": salt + 3, "value 0": salt + saltBytes + 3, "sibling 15": len(raw) - 1} {
		corrupted := append([]byte(nil), raw...)
		corrupted[at] = 0xff
		if _, err := takeSignature(corrupted); !errors.Is(err, errFile) || !strings.Contains(err.Error(), name) {
			t.Errorf("%s not reduced: %v", name, err)
		}
	}
}

// Records gives the values and the error that reading one record after another gives, wherever the file is
// truncated or invalid.
func TestRecords(t *testing.T) {
	const count = 3*recordsTogether/gadget.DigestBytes + 5
	var file []byte
	for i := range count {
		file = gadget.Digest{field.Elem(i)}.AppendCanonical(file)
	}
	invalid := func(records ...int) []byte {
		b := slices.Clone(file)
		for _, i := range records {
			b[i*gadget.DigestBytes+3] = 0xff
		}
		return b
	}
	for i, data := range [][]byte{
		file, append(slices.Clone(file), 0), nil, file[:len(file)-1], file[:recordsTogether+gadget.DigestBytes],
		invalid(0), invalid(count - 1), invalid(count/2, count-1), invalid(5)[:len(file)/2],
	} {
		serial, parallel := &Binary{rest: data, fault: errFile}, &Binary{rest: data, fault: errFile}
		want := make([]gadget.Digest, count)
		for k := range want {
			want[k] = serial.Digest(fmt.Sprintf("list[%d]", k))
		}
		got := Records(parallel, nil, "list", count, gadget.DigestBytes, func(r *Binary, field string, d *gadget.Digest) { *d = r.Digest(field) })
		if err, wantErr := parallel.Close(), serial.Close(); fmt.Sprint(err) != fmt.Sprint(wantErr) || (err == nil) != (i == 0) {
			t.Errorf("file %d: %v, want %v", i, err, wantErr)
		} else if err == nil && !slices.Equal(got, want) {
			t.Errorf("file %d: other records", i)
		}
	}
}
