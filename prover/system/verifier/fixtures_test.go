package verifier_test

import (
	"errors"
	"os"
	"path"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

// fixture is an upstream proof with what it proves.
type fixture struct {
	name  string
	key   *stark.Key
	sys   *system.System
	st    *verifier.Statement
	bin   []byte
	proof *codec.Proof
}

func (f *fixture) format() codec.Format { return f.sys.Codec() }

// decode returns a fresh proof that a test may change.
func (f *fixture) decode(tb testing.TB) *codec.Proof {
	tb.Helper()
	p, err := f.format().Decode(f.bin, codec.MaxProofBytes)
	if err != nil {
		tb.Fatal(err)
	}
	return p
}

func decodeCircuit(tb testing.TB, name string) (*system.System, error) {
	return interop.DecodeCircuit(vectors.Bytes(tb, name), func(file string) ([]byte, error) {
		return vectors.Bytes(tb, path.Join(path.Dir(name), file)), nil
	})
}

// openSystem reads a circuit of batch2 and commits to its preprocessed columns.
func openSystem(tb testing.TB, name string) *stark.Key {
	tb.Helper()
	s, err := decodeCircuit(tb, "batch2/"+name+".circuit.json")
	if err != nil {
		tb.Fatalf("%s: %v", name, err)
	}
	return stark.NewKey(s, device.NewCPU(1))
}

// format08 begins the name of a fixture in format 0.8, whose circuit is that of batch2.
const format08 = "format08/"

// hidingFixture is a hiding proof that Plonky3 made.
const hidingFixture = "../../engine/testdata/upstream/batch-koalabear4-keccak-hiding-salt5"

func loadHiding(tb testing.TB) *fixture {
	tb.Helper()
	read := func(extension string) []byte {
		b, err := os.ReadFile(hidingFixture + extension)
		if err != nil {
			tb.Fatal(err)
		}
		return b
	}
	f := &fixture{name: hidingFixture, bin: read(".proof")}
	var err error
	if f.sys, err = definition.Decode(read(".circuit")); err == nil {
		f.st, err = definition.DecodeStatement(read(".statement"), f.sys)
	}
	if err != nil {
		tb.Fatal(err)
	}
	f.proof = f.decode(tb)
	return f
}

// loadFixture reads a vector of batch2 by name; the verifier must accept it.
func loadFixture(tb testing.TB, fullName string) *fixture {
	tb.Helper()
	if fullName == hidingFixture {
		return loadHiding(tb)
	}
	name, is08 := strings.CutPrefix(fullName, format08)
	f := &fixture{name: fullName, key: openSystem(tb, name), bin: vectors.Bytes(tb, "batch2/"+name+".bin")}
	f.sys = f.key.Sys
	if is08 {
		f.sys.Custom = new(f.sys.Protocol())
		f.sys.Custom.Format, f.bin = system.Format08, vectors.Bytes(tb, fullName+".bin")
	}
	var index []struct{ Name, Instance string }
	vectors.JSON(tb, "batch2/index.json", &index)
	for _, v := range index {
		if v.Name != name {
			continue
		}
		in, err := interop.DecodeInstance(vectors.Bytes(tb, "batch2/"+v.Instance), f.sys)
		if err != nil {
			tb.Fatal(err)
		}
		f.st = &verifier.Statement{LogHeights: in.LogHeights, Publics: in.Publics}
	}
	if f.st == nil {
		tb.Fatalf("%s is not in the index", name)
	}
	f.proof = f.decode(tb)
	if err := verifier.Verify(f.sys, f.st, f.proof); err != nil {
		tb.Fatalf("%s: %v", name, err)
	}
	return f
}

// codeOf is the code of a rejection: empty for an acceptance, and a failure of the test
// for an error without one.
func codeOf(tb testing.TB, err error) verifier.Code {
	tb.Helper()
	if err == nil {
		return ""
	}
	var e *verifier.Error
	if !errors.As(err, &e) {
		tb.Fatalf("a rejection without a code: %v", err)
	}
	return e.Code
}

// wantCode fails the test unless err is a rejection with that code.
func wantCode(tb testing.TB, err error, want verifier.Code) {
	tb.Helper()
	if got := codeOf(tb, err); got != want {
		tb.Errorf("got %q (%v), want %q", got, err, want)
	}
}
