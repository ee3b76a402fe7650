package bundle

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/pruning"
)

func chain(t *testing.T, family, variant string, size int) (all []Statement) {
	t.Helper()
	f, err := circuit.ByName(family)
	if err != nil {
		t.Fatal(err)
	}
	witnesses, err := f.SampleChain(circuit.SampleOptions{Variant: variant, Size: size, Seed: 3}, 4)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range witnesses {
		publics, err := w.Publics()
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, Statement{Family: family, Variant: w.Variant(), Publics: publics})
	}
	return all
}

func wantChild(t *testing.T, child int, children ...Statement) {
	t.Helper()
	var named *ChildError
	if _, err := Check(children); !errors.Is(err, ErrLink) || !errors.As(err, &named) || named.Child != child {
		t.Errorf("%s: %v, want child %d named", children[0].Variant, err, child)
	}
}

func TestChains(t *testing.T) {
	for _, c := range [][]Statement{
		chain(t, "state", "segment-4", 2), chain(t, "state", "block-4", 2), chain(t, "transaction", "", 1), chain(t, "pruning", "", 5), chain(t, "uptime", "", 3),
	} {
		if span, err := Check(c); err != nil || span.Before == span.After {
			t.Errorf("%s: %v, %v", c[0].Variant, span, err)
		}
		wantChild(t, 3, c[0], c[1], c[3])
		wantChild(t, 3, c[0], c[1], c[1], c[2], c[3])
		wantChild(t, 2, c[0], c[2], c[1], c[3])
		wantChild(t, 2, c[0], Statement{Family: "consensus"})
		c[3].ChainID++
		wantChild(t, 4, c...)
	}
}

// A block is there whole, and each public value of a segment but its count links it to a neighbour.
func TestSegmentsAreLinked(t *testing.T) {
	c := chain(t, "state", "segment-4", 2)
	wantChild(t, 1, c[1:]...)
	wantChild(t, 3, c[:3]...)
	const count = 24
	values := c[1].Publics[ledger.PublicTable]
	for i, v := range values {
		values[i] = gadget.Field.Add(v, gadget.Field.One())
		if _, err := Check(c); (err == nil) != (i == count) {
			t.Errorf("value %d: %v", i, err)
		}
		values[i] = v
	}
}

func TestFile(t *testing.T) {
	const golden = "RPPBNDL\x01\x02\x00\x00\x00\x01\x00\x00\x00a\x02\x00\x00\x00bc"
	b, err := Encode([][]byte{[]byte("a"), []byte("bc")})
	if children, _ := Decode([]byte(golden)); err != nil || string(b) != golden || fmt.Sprintf("%s", children) != "[a bc]" {
		t.Fatalf("%q, %q, %v", b, children, err)
	}
	for i := range b {
		other := bytes.Clone(b)
		other[i] ^= 0x80
		for _, damaged := range [][]byte{b[:i], append(other, 0)} {
			if _, err := Decode(damaged); !errors.Is(err, ErrFile) {
				t.Errorf("%q: %v", damaged, err)
			}
		}
	}
}

func TestSegmentsDoNotStandAlone(t *testing.T) {
	for _, s := range chain(t, "state", "segment-4", 1) {
		if err := Alone(s); !errors.Is(err, ErrLink) {
			t.Error(err)
		}
	}
	if err := errors.Join(Alone(chain(t, "state", "block-4", 1)[1]), Alone(Statement{Family: "consensus"})); err != nil {
		t.Error(err)
	}
}

func TestPruningSkipsNoBlock(t *testing.T) {
	c := chain(t, "pruning", "block-16", 5)
	v, err1 := pruning.VariantByName(c[3].Variant)
	p, err2 := pruning.DecodePublics(c[3].Publics[pruning.PublicTable])
	if err := errors.Join(err1, err2); err != nil {
		t.Fatal(err)
	}
	p.From, p.To = p.From+1, p.To+1
	c[3].Publics = p.Lists(v)
	wantChild(t, 4, c...)
}
