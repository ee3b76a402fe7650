package stark_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	narrowair "rpp-node/prover/air"
	narrowstark "rpp-node/prover/engine/stark"
	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/definition/format06"
	"rpp-node/prover/goldilocks/engine/device"
	"rpp-node/prover/goldilocks/engine/shard"
	"rpp-node/prover/goldilocks/engine/stark"
	"rpp-node/prover/goldilocks/engine/stark/footprint"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/lookup"
	"rpp-node/prover/goldilocks/merkle"
	"rpp-node/prover/goldilocks/system"
	"rpp-node/prover/goldilocks/system/challenger"
	"rpp-node/prover/goldilocks/system/codec"
	"rpp-node/prover/platform/memory"
	narrowverifier "rpp-node/prover/system/verifier"
)

var (
	degrees = []int{2, 3, 5}
	suites  = []merkle.Kind{merkle.Keccak, merkle.KeccakBytes, merkle.SHA256, merkle.BLAKE3, merkle.Poseidon2W8, merkle.Poseidon2W12, merkle.Poseidon2W12W8}
)

// variant varies the protocol with n: the format, hiding, and whether the proof is a batch.
func variant(degree int, hash merkle.Kind, n int) shape {
	s := small(degree, hash)
	if n%2 == 1 {
		s.protocol = system.Protocol{Format: system.Format08, LookupPoWBits: 3, OODPoWBits: 2, BatchPoWBits: 1}
	}
	if n/2%2 == 1 {
		s.protocol.Hiding = system.Hiding{RandomCodewords: degree, Salt: 2, FoldSalt: 3}
	}
	if n%5 == 4 {
		s.protocol.Kind, s.protocol.LookupPoWBits, s.lookups = system.Uni, 0, 0
	}
	return s
}

func TestEveryPlanGivesTheSameValidProof(t *testing.T) {
	cut := shard.Plan{LogShards: 2, LogCrown: 3, LogGather: 4}
	even := cut
	even.Even = true
	others := map[string]stark.Options{
		"one participant":    {Device: device.NewCPU(3), Plan: cut},
		"frugal":             {Device: device.NewCPU(1), Plan: cut, Frugal: true},
		"three participants": {Device: device.NewCPU(1), Plan: cut, Participants: 3},
		"even parts":         {Device: device.NewCPU(1), Plan: even, Participants: 2},
	}
	for i, degree := range degrees {
		for j, hash := range suites {
			t.Run(fmt.Sprintf("%d/%s", degree, hash), func(t *testing.T) {
				in := variant(degree, hash, i*len(suites)+j).instance(t)
				want := must(in.prove(whole()))
				if err := in.verify(want); err != nil {
					t.Fatal(err)
				}
				for name, o := range others {
					if got, err := in.prove(o); err != nil || !bytes.Equal(got, want) {
						t.Errorf("%s: the proof differs: %v", name, err)
					}
				}
			})
		}
	}
}

// The matrices are large enough to be mapped, and have so many columns that the reduced openings are extended from one coset.
func TestFootprint(t *testing.T) {
	for _, degree := range degrees {
		s := small(degree, merkle.Keccak)
		s.logRows, s.width = 13, 67
		in, o := s.instance(t), whole()
		mapped := func() int64 {
			memory.Trim()
			now, _ := memory.Mapped()
			return now
		}
		before, got := mapped(), int64(0)
		o.Begin = func(stage stark.Stage) {
			if stage == stark.StageOpen {
				got = mapped() - before
			}
		}
		if err := in.verify(must(in.prove(o))); err != nil {
			t.Errorf("degree %d: %v", degree, err)
		}
		// The prediction also counts the small buffers, which lie in the heap.
		shape := footprint.Proof{Sys: in.key.Sys, LogHeights: in.statement.LogHeights, Workers: 1}
		if want := shape.Whole(false, false).Mapped[stark.StageOpen]; got > want || got < want*3/4 {
			t.Errorf("degree %d: %d bytes are mapped, but %d were predicted", degree, got, want)
		}
		if left := mapped() - before; left != 0 {
			t.Errorf("degree %d: %d bytes were not given back", degree, left)
		}
	}
}

type runnerFunc func(*shard.StepOf[field.E]) ([]shard.ResultOf[field.E], error)

func (run runnerFunc) RunStep(s *shard.StepOf[field.E]) ([]shard.ResultOf[field.E], error) {
	return run(s)
}

func TestShardsFindTheSameProofOfWork(t *testing.T) {
	for _, hash := range []merkle.Kind{merkle.Keccak, merkle.Poseidon2W12} {
		in, o, ground := small(2, hash).instance(t), whole(), false
		o.Plan.LogShards = 1
		o.Runner = func(_ *shard.Job, own shard.ParticipantOf[field.E]) shard.RunnerOf[field.E] {
			return runnerFunc(func(s *shard.StepOf[field.E]) ([]shard.ResultOf[field.E], error) {
				ground = ground || s.Kind == shard.Grind
				return own.Do(s, 0, 1)
			})
		}
		if got := must(in.prove(o)); !ground || !bytes.Equal(got, must(in.prove(whole()))) {
			t.Errorf("%s: the proof differs, or the shards did not grind", hash)
		}
	}
}

// The errors are those of the 31-bit instance, because callers test for them without knowing the field.
func TestFalseWitnesses(t *testing.T) {
	for _, degree := range degrees {
		for table := range 2 {
			in := small(degree, merkle.Keccak).instance(t)
			w, cell := in.witness, &in.witness.Traces[table].Values[20]
			*cell = f.Add(*cell, 1<<32)
			if _, err := in.prove(whole()); !errors.Is(err, narrowstark.ErrContradiction) {
				t.Errorf("degree %d, table %d: %v", degree, table, err)
			}
			forced := whole()
			forced.Force = true
			if err := in.verify(must(in.prove(forced))); !errors.As(err, new(*narrowverifier.Error)) {
				t.Errorf("degree %d, table %d: the forced proof gives %v", degree, table, err)
			}
			err := in.key.Sys.Circuit.Locate(w.Traces, w.Publics, w.Periodic, nil)
			var balance *air.BalanceError
			if table == 0 && !errors.As(err, new(*narrowair.ConstraintError)) || table == 1 && (!errors.As(err, &balance) || balance.Excess != f.Modulus()-1<<32) {
				t.Errorf("degree %d, table %d: located as %v", degree, table, err)
			}
		}
	}
}

func TestChangedProofsAreRefused(t *testing.T) {
	rng := rand.New(rand.NewPCG(47, 1))
	for n, hash := range suites {
		in := variant(degrees[n%len(degrees)], hash, n).instance(t)
		proof := must(in.prove(whole()))
		for range 150 {
			changed, at := bytes.Clone(proof), rng.IntN(len(proof))
			switch rng.IntN(8) {
			case 0:
				changed = changed[:at]
			case 1:
				changed = slices.Insert(changed, at, byte(rng.Uint32()))
			default:
				changed[at] ^= 1 << rng.IntN(8)
			}
			if err := in.verify(changed); !errors.As(err, new(*narrowverifier.Error)) {
				t.Fatalf("%s, changed at byte %d: %v", hash, at, err)
			}
		}
	}
}

// A small element has a second representative in 64 bits. A proof of format 0.8 ends in such an element, a nonce.
func TestUnreducedElementsAreRefused(t *testing.T) {
	in := variant(2, merkle.Poseidon2W8, 1).instance(t)
	proof := must(in.prove(whole()))
	nonce, digest := bytes.Clone(proof), bytes.Clone(proof)
	last := nonce[len(nonce)-field.WordBytes:]
	binary.LittleEndian.PutUint64(last, binary.LittleEndian.Uint64(last)+f.Modulus())
	binary.LittleEndian.PutUint64(digest[1:], f.Modulus())
	for _, changed := range [][]byte{nonce, digest} {
		if err := in.verify(changed); !errors.Is(err, codec.ErrNonCanonical) {
			t.Errorf("%v, want ErrNonCanonical", err)
		}
	}
}

// The conformance program of the Rust crate compares whole converted proofs with those of Plonky3 0.6.
func TestFormat06WritesElementsAsVarints(t *testing.T) {
	for _, degree := range degrees {
		in := variant(degree, merkle.Poseidon2W12, 2).instance(t)
		proof := must(in.prove(whole()))
		want := proof[:1:1] // the length of the main commitment
		for element := range slices.Chunk(proof[1:][:32*int(proof[0])], field.WordBytes) {
			want = binary.AppendUvarint(want, binary.LittleEndian.Uint64(element))
		}
		if got, err := format06.Convert(in.key.Sys, in.statement, proof); err != nil || !bytes.HasPrefix(got, want) {
			t.Errorf("degree %d: the converted proof begins with other bytes: %v", degree, err)
		}
		proof[len(proof)/2] ^= 1
		if _, err := format06.Convert(in.key.Sys, in.statement, proof); err == nil {
			t.Errorf("degree %d: a damaged proof was converted", degree)
		}
	}
}

func TestLimitsOfHeights(t *testing.T) {
	s := small(2, merkle.Keccak)
	s.lookups = 0
	sys := s.instance(t).key.Sys
	if most := challenger.MaxBits - s.params.LogBlowup; sys.CheckHeights([]int{most}) != nil || !errors.Is(sys.CheckHeights([]int{most + 1}), system.ErrHeights) {
		t.Errorf("the limit is not 2^%d rows", most)
	}
	// Each column carries (2^32 - 1)·2^30 messages, so four make p - 1, and five overflow 64 bits.
	for columns, fits := range map[int]bool{4: true, 5: false, 9: false} {
		column := lookup.Column{Tuples: []air.Tuple{{Weight: math.MaxUint32}}}
		l := lookup.Layout{Tables: []lookup.Table{{Columns: slices.Repeat([]lookup.Column{column}, columns)}}, BusNames: []string{"bus"}}
		if err := l.CheckHeights(f, []int{30}); (err == nil) != fits {
			t.Errorf("%d columns: %v", columns, err)
		}
	}
}
