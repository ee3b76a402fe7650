package container

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/platform/testenv"
)

func registeredSample() *File {
	return &File{
		Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered, Hash: "keccak-bytes", Field: "babybear",
		Fingerprint: [32]byte{1, 2, 3}, Statement: []byte("a statement"), Proof: []byte("upstream's encoding"),
	}
}

func TestGoldenRegistered(t *testing.T) {
	const name = "testdata/sample.v2.proof"
	want := testenv.Golden(t, name, registeredSample().Encode(), *update)
	if got, err := Decode(want); err != nil || !reflect.DeepEqual(got, registeredSample()) {
		t.Errorf("decoded %+v (%v)", got, err)
	}
	for n := range want {
		damaged := bytes.Clone(want)
		damaged[n] ^= 1
		for _, b := range [][]byte{want[:n], damaged} {
			if _, err := Decode(b); !errors.Is(err, ErrContainer) {
				t.Errorf("cut or damaged at byte %d: %v", n, err)
			}
		}
	}
}

func TestRegisteredLimits(t *testing.T) {
	zeros := make([]byte, MaxRegisteredProofBytes+1)
	for _, c := range []struct {
		statement, proof int
		fits             bool
	}{
		{MaxStatementBytes, MaxRegisteredProofBytes, true}, {MaxStatementBytes + 1, 0, false}, {0, MaxRegisteredProofBytes + 1, false},
	} {
		f := registeredSample()
		f.Statement, f.Proof = zeros[:c.statement], zeros[:c.proof]
		if _, err := Decode(f.Encode()); (err == nil) != c.fits {
			t.Errorf("a statement of %d bytes and a proof of %d: %v", c.statement, c.proof, err)
		}
	}
}
