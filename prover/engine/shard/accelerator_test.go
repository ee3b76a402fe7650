package shard_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/shapetest"
)

// emulated is an accelerator that computes on the CPU. Its hook sees each result, and may change it or fail.
type emulated struct {
	cpu  shard.Participant
	hook func(*shard.Step, *shard.Result) error
}

func (e *emulated) Take(j *shard.Job, traces []matrix.Matrix) shard.Accelerated {
	e.cpu = shard.NewParticipant(j, traces, device.NewCPU(1), shard.Part{})
	return e
}

func (e *emulated) Terminal(*system.Challenges[field.E], int) (field.E, error) {
	return field.E{}, errors.New("the circuit has no lookups")
}

func (e *emulated) Do(s *shard.Step, at int) (shard.Result, error) {
	results, err := e.cpu.Do(s, at)
	if err != nil {
		return shard.Result{}, err
	}
	err = e.hook(s, &results[0])
	return results[0], err
}

func (*emulated) Quotient(*shard.Challenges, int) ([]field.E, error) {
	return nil, errors.ErrUnsupported
}

func (*emulated) Start(*shard.Step, []int, device.Device) {}

func (*emulated) FillsPermutations(*field.Field) bool { return false }

func (e *emulated) Release() { e.cpu.Release() }

// sparse hides, and has a single query, so the verifier accepts most wrong subtrees.
var sparse = shapetest.Design{
	Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 2, LogArity: 1, Grinding: 2, Queries: 1, Hides: true,
	Tables: []shapetest.Table{{LogRows: 6, Free: 2, Derived: 1, Terms: 1, Degree: 2}},
}

func proveSparse(t *testing.T, a shard.Accelerator) ([]byte, error) {
	dev := device.NewCPU(1)
	key := stark.NewKey(sparse.System(t), dev)
	defer key.Release()
	st, traces := sparse.Statement(), sparse.Traces(rand.New(rand.NewPCG(1, 2)))
	w := &stark.Witness{Traces: traces, Publics: st.Publics, Periodic: st.Periodic, Masks: mask.New(sparse.Ext.Base, &[mask.SeedBytes]byte{7}, nil, nil, traces)}
	proof, err := stark.Prove(key, w, stark.Options{Device: dev, Plan: shard.Plan{LogShards: 1, LogCrown: 4, LogGather: 4}, Accelerator: a})
	if err != nil {
		return nil, err
	}
	encoded := codec.EncodeOf(key.Sys.Codec(), nil, proof)
	return encoded, verifier.VerifyBytes(key.Sys, st, encoded, len(encoded))
}

// The accelerator fails before it could check its masks, and the CPU finishes the proof.
func TestCPUConfirmsTheTreesOfAFailedAccelerator(t *testing.T) {
	want, err := proveSparse(t, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, wrong := range []shard.TreeID{{Round: system.Main}, {Round: system.Quotient}, {Round: system.Random}, {Folding: true}, {Folding: true, Index: 99}} {
		corrupted := false
		got, err := proveSparse(t, &emulated{hook: func(s *shard.Step, r *shard.Result) error {
			switch {
			case s.Kind == shard.Query:
				return errors.New("fallen off the bus")
			case s.Tree == wrong && len(r.Digests) > 0 && !corrupted:
				r.Digests[len(r.Digests)-1][0] ^= 1
				corrupted = true
			}
			return nil
		}})
		if exists := wrong.Index == 0; corrupted != exists || exists && !errors.Is(err, shard.ErrWrong) || !exists && !bytes.Equal(got, want) {
			t.Errorf("%+v is invalid: %t; the proof has %d bytes: %v", wrong, corrupted, len(got), err)
		}
	}
}

func TestAcceleratorThatFindsItsOwnMistakeEndsTheProof(t *testing.T) {
	proof, err := proveSparse(t, &emulated{hook: func(s *shard.Step, _ *shard.Result) error {
		if s.Kind == shard.Open {
			return shard.ErrWrong
		}
		return nil
	}})
	if !errors.Is(err, shard.ErrWrong) {
		t.Errorf("the proof has %d bytes: %v", len(proof), err)
	}
}

// Another nonce would give a second valid proof, which opens the same masks at other rows.
func TestAcceleratorDoesNotGrindForAHidingProof(t *testing.T) {
	steps := map[shard.Kind]int{}
	_, err := proveSparse(t, &emulated{hook: func(s *shard.Step, _ *shard.Result) error {
		steps[s.Kind]++
		return nil
	}})
	if err != nil || steps[shard.Grind] > 0 || steps[shard.Query] == 0 {
		t.Errorf("the accelerator has done the steps %v: %v", steps, err)
	}
}

// Every cell is folded into the last codeword, so its degree shows a wrong cell that the query misses.
func TestWrongCellOfACodewordEndsAHidingProof(t *testing.T) {
	proof, err := proveSparse(t, &emulated{hook: func(s *shard.Step, r *shard.Result) error {
		for _, word := range r.Values {
			if s.Kind == shard.Gather {
				word[0][0] = sparse.Ext.Base.Add(word[0][0], 1)
			}
		}
		return nil
	}})
	if !errors.Is(err, stark.ErrResult) {
		t.Errorf("the proof has %d bytes: %v", len(proof), err)
	}
}

// The maker of a subtree and a participant that only answers its queries must agree, unless their masks or salts differ.
func TestChecksumsOfTwoParticipantsDifferWithTheirMasks(t *testing.T) {
	dev, id := device.NewCPU(1), shard.TreeID{Round: system.Main}
	key := stark.NewKey(sparse.System(t), dev)
	defer key.Release()
	query := &shard.Step{Kind: shard.Query, Tree: id, Nodes: []tree.Node{{Width: 64, Index: 9}, {Width: 128, Index: 40}, {Width: 64, Index: 55}}}
	answer := func(at int, lost mask.Purpose, steps ...*shard.Step) (digests []merkle.Digest, checksum [32]byte) {
		st, traces := sparse.Statement(), sparse.Traces(rand.New(rand.NewPCG(1, 2)))
		j := shard.NewJob(key.Sys, key.Prep, key.Programs, st.LogHeights, st.Publics, shard.Plan{LogShards: 1, LogCrown: 4})
		j.Masks = without{mask.New(sparse.Ext.Base, &[mask.SeedBytes]byte{7}, nil, nil, traces), lost}
		p := shard.NewParticipant(j, traces, dev, shard.Part{})
		defer p.Release()
		for _, s := range steps {
			results, err := p.Do(s, at)
			if err != nil {
				t.Fatal(err)
			}
			digests = results[0].Digests
		}
		return digests, p.Checksum(id, at)
	}
	for at := range 2 {
		wantDigests, want := answer(at, mask.Polynomial, &shard.Step{Kind: shard.Commit, Tree: id}, query) // This tree has no such masks.
		for lost, same := range map[mask.Purpose]bool{mask.Polynomial: true, mask.Rows: false, mask.Columns: false, mask.Salts: false} {
			digests, got := answer(at, lost, query)
			if got == [32]byte{} || (got == want) != same || slices.Equal(digests, wantDigests) != same {
				t.Errorf("shard %d without the masks of purpose %d: want equal checksums and nodes: %t", at, lost, same)
			}
		}
	}
}

// A salt that two leaves share would show whether their rows are equal.
func TestEachTreeHasItsOwnSalts(t *testing.T) {
	s, st := sparse.System(t), sparse.Statement()
	j := shard.NewJob(s, nil, nil, st.LogHeights, st.Publics, shard.DefaultPlan())
	j.Masks = mask.New(sparse.Ext.Base, &[mask.SeedBytes]byte{7}, nil, nil, nil)
	seen := map[string]bool{}
	for _, id := range []shard.TreeID{{Round: system.Main}, {Round: system.Quotient}, {Round: system.Random}, {Folding: true}, {Folding: true, Index: 1}} {
		for leaf, salts := range j.Salts(id, []int{0, 1}) {
			for mat, salt := range salts {
				if len(salt) < system.MinSalt || seen[fmt.Sprint(salt)] {
					t.Errorf("%+v, leaf %d, matrix %d: the salt is too short, or another leaf has it too", id, leaf, mat)
				}
				seen[fmt.Sprint(salt)] = true
			}
		}
	}
	if len(seen) < 10 {
		t.Errorf("five trees have only %d salts in two leaves", len(seen))
	}
}

// without is a generator that has lost the masks of one purpose.
type without struct {
	mask.Generator
	purpose mask.Purpose
}

func (w without) Fill(dst []field.Elem, s mask.Stream, from int) {
	w.Generator.Fill(dst, s, from)
	if s.Purpose == w.purpose {
		clear(dst)
	}
}
