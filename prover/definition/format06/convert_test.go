package format06

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// The conformance program of the Rust crate compares converted proofs with those of Plonky3 0.6.

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestOnlyValidProofsOfFormat07AreConverted(t *testing.T) {
	converted := 0
	for _, path := range must(filepath.Glob("../../definition/testdata/*.circuit")) {
		read := func(extension string) []byte {
			return must(os.ReadFile(strings.TrimSuffix(path, ".circuit") + extension))
		}
		s := must(definition.Decode(read(".circuit")))
		must(engine.NewKey(s, device.NewCPU(1))).Release() // which commits to the preprocessed columns
		st, proof := must(definition.DecodeStatement(read(".statement"), s)), read(".proof")
		got, err := Convert(s, st, proof)
		if s.Custom.Format != system.Format07 {
			if !errors.Is(err, system.ErrProtocol) {
				t.Errorf("%s: %v", path, err)
			}
			continue
		}
		if converted++; err != nil || len(got) <= len(proof) {
			t.Errorf("%s: %d bytes from %d: %v", path, len(got), len(proof), err)
		}
		damaged := bytes.Clone(proof)
		damaged[len(damaged)/2] ^= 1
		if _, err := Convert(s, st, damaged); err == nil {
			t.Errorf("%s: a damaged proof was converted", path)
		}
		st.LogHeights[0]++
		if _, err := Convert(s, st, proof); !errors.Is(err, ErrUnsupported) && !errors.As(err, new(*verifier.Error)) {
			t.Errorf("%s with another height: %v", path, err)
		}
	}
	if converted == 0 {
		t.Error("no golden proof has format 0.7")
	}
}

func TestTableBelowTheCapIsConverted(t *testing.T) {
	f, st := field.KoalaBear, &verifier.Statement{LogHeights: []int{5, 0}, Publics: make([][]field.Elem, 2)}
	b := air.NewBuilder(f, "equal", 2, 0)
	b.AssertEqual(b.Main(0), b.Main(1))
	c := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{b.Table(), b.Table()}}, make([]lookup.Rules, 2))
	params := fri.Params{LogBlowup: 1, MaxLogArity: 2, NumQueries: 8, CapHeight: 3}
	s := must(system.NewCustom(c, field.ExtOf(f, 4), merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params)))
	s.Accepted = weakness.Of(weakness.ShortSalt, weakness.RevealedBus)
	key := must(engine.NewKey(s, device.NewCPU(1)))
	defer key.Release()
	traces := []matrix.Matrix{matrix.New(32, 2), matrix.New(1, 2)}
	proof := must(engine.ProveUnchecked(key.Key, engine.NewWitness(s, st, traces, nil), stark.Options{Device: device.NewCPU(1)}))
	if _, err := Convert(s, st, proof); err != nil {
		t.Error(err)
	}
	if err := verifier.VerifyBytes(s, st, proof, definition.MaxProofBytes); !errors.Is(err, system.ErrHeights) {
		t.Errorf("the verifier must still refuse the table, but says: %v", err)
	}
	proof[len(proof)/2] ^= 1
	if _, err := Convert(s, st, proof); err == nil {
		t.Error("a damaged proof was converted")
	}
}

// The tree has four leaves, and the rows of a second matrix join the level of two nodes.
func TestPathSkipsRowsThatJoin(t *testing.T) {
	known := nodes{}
	suite := recorder{merkle.NewSuite(merkle.Keccak, field.KoalaBear), known}
	up := func(pairs ...merkle.Digest) []merkle.Digest {
		parents := make([]merkle.Digest, len(pairs)/2)
		suite.CompressPairs(parents, pairs)
		return parents
	}
	leaves := []merkle.Digest{{1}, {2}, {3}, {4}}
	bare := up(leaves...)
	middle := up(bare[0], merkle.Digest{5}, bare[1], merkle.Digest{6})
	const query, logMax = 5, 3 // which is leaf 2
	for _, c := range []struct {
		cap  codec.Cap
		want []merkle.Digest
	}{
		{up(middle...), []merkle.Digest{leaves[3], middle[0]}},
		{middle, leaves[3:]},
	} {
		if got := known.path(tree{c.cap, []int{2, 1}}, query, logMax); !slices.Equal(got, c.want) {
			t.Errorf("with a cap of %d digests: %v, want %v", len(c.cap), got, c.want)
		}
	}
}
