package check

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/verifier/verifiertest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// subject is one statement of Plonky3's vectors with its two verifiers.
type subject struct {
	name    string
	sys     *system.System
	st      *verifier.Statement
	program *program.Program
	proof   []byte
}

// load returns nil if the machine cannot verify the vector's proofs.
func load(t *testing.T, circuit, instance, proof string) *subject {
	t.Helper()
	circuit = "batch2/" + circuit
	s := &subject{name: proof, proof: vectors.Bytes(t, "batch2/"+proof)}
	var err error
	s.sys, err = interop.DecodeCircuit(vectors.Bytes(t, circuit), func(file string) ([]byte, error) {
		return vectors.Bytes(t, path.Join(path.Dir(circuit), file)), nil
	})
	if errors.Is(err, system.ErrQuotientDegree) { // the native verifier refuses the circuit too
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	b := program.NewBuilder()
	if s.sys.Ext != machine.Ext || s.sys.Hash != merkle.Poseidon2 {
		if err := Verify(b, s.sys, &Statement{}, nil); !errors.Is(err, ErrSystem) {
			t.Fatalf("%s: %v", circuit, err)
		}
		return nil
	}
	stark.NewKey(s.sys, device.NewCPU(1)).Release()
	in := must(interop.DecodeInstance(vectors.Bytes(t, "batch2/"+instance), s.sys))
	s.st = &verifier.Statement{LogHeights: in.LogHeights, Publics: in.Publics}
	constants := func(values []field.Elem) (cells []program.Cell) {
		for _, v := range values {
			cells = append(cells, b.Store(program.Constant(v)))
		}
		return cells
	}
	st := &Statement{LogHeights: in.LogHeights, Seed: constants(s.sys.Seed)}
	for _, values := range in.Publics {
		st.Publics = append(st.Publics, constants(values))
	}
	for _, d := range s.sys.PrepCap {
		st.Preprocessed = append(st.Preprocessed, b.ConstantBlock(BlockOf(d)))
	}
	if err := Verify(b, s.sys, st, func(r *program.Run) *codec.Proof { return r.Input.(*codec.Proof) }); err != nil {
		t.Fatalf("%s: %v", circuit, err)
	}
	s.program = b.Finish(machine.Zero)
	return s
}

// subjects returns Plonky3's valid proofs that the machine can verify.
func subjects(t *testing.T) (list []*subject) {
	var index []struct{ Name, Instance string }
	vectors.JSON(t, "batch2/index.json", &index)
	for _, v := range index {
		if s := load(t, v.Name+".circuit.json", v.Instance, v.Name+".bin"); s != nil {
			list = append(list, s)
		}
	}
	return list
}

// judge gives a proof to both verifiers, and demands the same verdict. Bytes that do not decode reach
// neither verifier.
func (s *subject) judge(t *testing.T, proof []byte) (decodes, accepted bool) {
	t.Helper()
	p, err := s.sys.Codec().Decode(proof, codec.MaxProofBytes)
	if err != nil {
		return false, false
	}
	native := verifier.Verify(s.sys, s.st, p)
	if _, err := s.program.Run(p); (err == nil) != (native == nil) {
		t.Errorf("%s: the native verifier says %v, but the program says %v", s.name, native, err)
	}
	return true, native == nil
}

func TestVectors(t *testing.T) {
	valid := map[string]*subject{}
	for _, s := range subjects(t) {
		valid[strings.TrimSuffix(s.name, ".bin")] = s
		if _, accepted := s.judge(t, s.proof); !accepted {
			t.Errorf("%s is rejected", s.name)
		}
	}
	var negatives []struct {
		Kind, Base, Circuit, Instance, Proof string
		Offset                               int
		Xor                                  byte
	}
	vectors.JSON(t, "batch2/negative/negative.json", &negatives)
	judged := 0
	for _, v := range negatives {
		s, proof := valid[v.Base], []byte(nil)
		switch {
		case v.Kind == "bad-witness":
			if s = load(t, v.Circuit, v.Instance, v.Proof); s != nil {
				proof = s.proof
			}
		case v.Kind == "flip" && s != nil:
			proof = slices.Clone(s.proof)
			proof[v.Offset] ^= v.Xor
		}
		if proof == nil {
			continue
		}
		judged++
		if _, accepted := s.judge(t, proof); accepted {
			t.Errorf("the negative vector %+v is accepted", v)
		}
	}
	t.Logf("%d valid and %d negative vectors", len(valid), judged)
	if len(valid) < 10 || judged == 0 {
		t.Error("the test has too few vectors")
	}
}

// agree judges mutants until at least n have decoded. They change the bytes, the lists or the numbers of a proof.
func agree(t *testing.T, n int) (proofs, mutants int) {
	list, rng := subjects(t), rand.New(rand.NewPCG(1, 2))
	for _, s := range list {
		p := must(s.sys.Codec().Decode(s.proof, codec.MaxProofBytes))
		structure := verifiertest.NewStructure(base, rng, p)
		for k, done := 0, 0; done*len(list) < n; k++ {
			mutant := verifiertest.ByteMutant(rng, k/3, s.proof, list[0].proof)
			if mutations := [][]verifiertest.Mutation{nil, structure.Lists, structure.Numbers}[k%3]; mutations != nil {
				undo := mutations[rng.IntN(len(mutations))]()
				mutant = s.sys.Codec().Encode(nil, p)
				undo()
			}
			if decodes, _ := s.judge(t, mutant); decodes && !slices.Equal(mutant, s.proof) {
				done, mutants = done+1, mutants+1
			}
		}
	}
	return len(list), mutants
}

func TestMutantsGate(t *testing.T) {
	testenv.Gate(t, "gate-verifier")
	proofs, mutants := agree(t, testenv.Scaled(t, 10_000))
	fmt.Printf("recursive-verifier proofs=%d mutants=%d same_verdict=%t\n", proofs, mutants, !t.Failed())
}

// The recorded transcript draws what the native transcript draws, after any sequence of calls.
func TestTranscriptEqualsTheNativeTranscript(t *testing.T) {
	rng, b := rand.New(rand.NewPCG(3, 4)), program.NewBuilder()
	native, recorded := challenger.New(merkle.Poseidon2, machine.Ext), &transcript{b: b}
	for range 500 {
		switch n := rng.IntN(20); rng.IntN(4) {
		case 0:
			for range n {
				v := base.FromUint(rng.Uint64())
				native.Observe("", v)
				recorded.Observe("", v)
			}
		case 1:
			native.ObserveExt("", field.E{field.Elem(n)})
			recorded.ObserveExt("", field.E{field.Elem(n)})
		case 2:
			b.AssertSame(extValue(recorded.SampleExt("")).Cell, b.ConstantBlock(machine.BlockOf(native.SampleExt(""))))
		default:
			drawn := recorded.SampleBits("", n)
			b.AssertEqual(b.FromBits(recorded.indices[drawn]), program.Integer(native.SampleBits("", n)))
		}
	}
	if _, err := b.Finish(machine.Zero).Run(nil); err != nil {
		t.Fatal(err)
	}
}
