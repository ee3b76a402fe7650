package definition_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/verifier/verifiertest"
)

// From this seed on, hiding circuits have either format, and 32 seeds in a row have every length of salt.
const everySalt = 1 << 20

func drawHiding(tb testing.TB, seed uint64, maxLog int) files {
	return drawAmong(tb, seed, maxLog, true, field.KoalaBear4, field.KoalaBear5, field.BabyBear4)
}

// checkEveryPlan proves a statement whole, verifies the proof, and expects the same bytes from shards,
// from several participants and from frugal mode.
func checkEveryPlan(t *testing.T, f files, seed uint64) {
	if err := readAll(t, f); err != nil {
		t.Fatal(err)
	}
	proof, err := f.prove(t, whole())
	if err != nil {
		t.Fatal(err)
	}
	if err := f.verify(t, proof); err != nil {
		t.Fatal(err)
	}
	for _, o := range []stark.Options{
		{Plan: shard.Plan{LogShards: int(seed % 4), LogCrown: int(seed % 10)}, Participants: 1 + int(seed%3)},
		{Plan: shard.Plan{LogCrown: int(seed % 10)}, Frugal: true},
	} {
		o.Device = device.NewCPU(1 + int(seed%2))
		if other, err := f.prove(t, o); err != nil || !bytes.Equal(other, proof) {
			t.Errorf("the proof differs with plan %+v, frugal %t (%v)", o.Plan, o.Frugal, err)
		}
	}
}

func TestRandomHidingCircuits(t *testing.T) {
	testenv.Long(t)
	for seed := range uint64(30) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkEveryPlan(t, drawHiding(t, seed, 7+int(seed%6)), seed) })
	}
}

func TestEverySaltAndFormat(t *testing.T) {
	testenv.Long(t)
	for i := range uint64(32) {
		t.Run(fmt.Sprint(i), func(t *testing.T) { checkEveryPlan(t, drawHiding(t, everySalt+i, 7+int(i%3)), i) })
	}
}

// Tall trees do not keep their lowest levels, so the salts are derived again for the queries.
func TestTallHidingCircuits(t *testing.T) {
	testenv.Long(t)
	tall := 0
	for seed := uint64(0); tall < 3; seed++ {
		f := drawHiding(t, seed+uint64(tall/2)*(everySalt+16), 14) // the last circuit has an unusual salt
		if c, st := f.open(t); slices.Max(st.LogHeights)+c.Sys.LogCosets() > 15 && c.Sys.Hiding().Salt > 0 && len(st.LogHeights) > 1 {
			checkEveryPlan(t, f, seed)
			tall++
		}
	}
}

// commitments lists those of a proof in the order of the transcript. The preprocessed one is not in a proof.
func commitments(p *codec.Proof) []codec.Cap {
	return append([]codec.Cap{p.Main, p.Permutation, p.Quotient, p.Random}, p.FRI.Commits...)
}

func TestTwoProofsShareNoCommitment(t *testing.T) {
	for seed := range uint64(10) {
		f := drawHiding(t, seed, 7)
		c, _ := f.open(t)
		var proofs [2]*codec.Proof
		for i := range proofs {
			encoded, err := f.proveWithSeed(t, &[32]byte{31: byte(i)}, whole())
			if err != nil {
				t.Fatal(err)
			}
			if proofs[i], err = c.Sys.Codec().Decode(encoded, len(encoded)); err != nil {
				t.Fatal(err)
			}
		}
		others := slices.Concat(commitments(proofs[1])...)
		for _, digest := range slices.Concat(commitments(proofs[0])...) {
			if slices.Contains(others, digest) {
				t.Fatalf("seed %d: two proofs share a digest of a commitment", seed)
			}
		}
	}
}

// watched is a generator that records how far each stream is read, and that can zero one element.
type watched struct {
	mask.Generator
	without *mask.Stream
	at      int

	mu   sync.Mutex
	read map[mask.Stream]int
}

func (w *watched) Fill(dst []field.Elem, s mask.Stream, from int) {
	w.Generator.Fill(dst, s, from)
	if w.without != nil && *w.without == s && w.at >= from && w.at < from+len(dst) {
		dst[w.at-from] = 0
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.read[s] = max(w.read[s], from+len(dst))
}

func (w *watched) prove(t *testing.T, f files) *codec.Proof {
	c, st := f.open(t)
	traces, err := readTraces(f.traces, c.Sys, st)
	if err != nil {
		t.Fatal(err)
	}
	w.Generator, w.read = mask.New(c.Sys.Ext.Base, &[32]byte{}, nil, nil, traces), map[mask.Stream]int{}
	o := whole()
	o.Consume = true
	p, err := stark.Prove(c.Key, &stark.Witness{Traces: traces, Publics: st.Publics, Periodic: st.Periodic, Start: st.Start, Masks: w}, o)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// neededMasks lists the length of every stream that hiding FRI needs, from the circuit alone.
func neededMasks(s *system.System, logHeights []int) map[mask.Stream]int {
	h, d, need := s.Hiding(), s.Ext.D, map[mask.Stream]int{}
	next := map[system.RoundKind]int{}
	matrix := func(k system.RoundKind, rows int, widths map[mask.Purpose]int) {
		widths[mask.Salts] = h.Salt * 2 << s.FRI.LogBlowup
		for purpose, width := range widths {
			if width > 0 {
				need[mask.Stream{Purpose: purpose, Commitment: uint8(k), Index: next[k]}] = rows * width
			}
		}
		next[k]++
	}
	for i, log := range logHeights {
		r, layout := h.RandomCodewords, &s.Layout.Tables[i]
		matrix(system.Main, 1<<log, map[mask.Purpose]int{mask.Rows: s.Circuit.Tables[i].Width + r, mask.Columns: r})
		if layout.Width() > 0 {
			matrix(system.Permutation, 1<<log, map[mask.Purpose]int{mask.Rows: layout.Width()*d + r, mask.Columns: r})
		}
		for range 1<<layout.LogChunks - 1 {
			matrix(system.Quotient, 1<<log, map[mask.Purpose]int{mask.Quotient: d + r, mask.Columns: r})
		}
		matrix(system.Quotient, 1<<log, map[mask.Purpose]int{mask.Columns: r})
		matrix(system.Random, 1<<log, map[mask.Purpose]int{mask.Polynomial: 2 * (d + r)})
	}
	log := slices.Max(logHeights) + 1 + s.FRI.LogBlowup
	for round, arity := range s.Arities(logHeights) {
		if log -= arity; h.FoldSalt > 0 {
			need[mask.Stream{Purpose: mask.Salts, Commitment: mask.Folding, Index: round}] = h.FoldSalt << log
		}
	}
	return need
}

// A verifier accepts a proof whose masks are missing, so this test looks at the masks themselves. Every
// needed stream must be read to its end, and any one of its elements must enter its commitment.
func TestEveryMaskEntersItsCommitment(t *testing.T) {
	testenv.Long(t)
	place := map[uint8]int{uint8(system.Main): 0, uint8(system.Permutation): 1, uint8(system.Quotient): 2, uint8(system.Random): 3, mask.Folding: 4}
	covered := map[mask.Stream]bool{}
	for seed := range uint64(8) {
		f := drawHiding(t, seed, 6)
		c, st := f.open(t)
		full, need := &watched{}, neededMasks(c.Sys, st.LogHeights)
		want := commitments(full.prove(t, f))
		if !reflect.DeepEqual(full.read, need) {
			t.Fatalf("seed %d: the prover reads the masks %v, want %v", seed, full.read, need)
		}
		for s, n := range need {
			covered[mask.Stream{Purpose: s.Purpose, Commitment: s.Commitment}] = true
			first := place[s.Commitment]
			if s.Commitment == mask.Folding {
				first += s.Index
			}
			at := []int{0, n - 1, rand.New(rand.NewPCG(seed, uint64(n+s.Index))).IntN(n)}[(int(seed)+s.Index)%3]
			got := commitments((&watched{without: &s, at: at}).prove(t, f))
			if !reflect.DeepEqual(got[:first], want[:first]) || slices.Equal(got[first], want[first]) {
				t.Errorf("seed %d: element %d of stream %+v does not first enter its own commitment", seed, at, s)
			}
		}
	}
	if len(covered) != 12 {
		t.Errorf("the cases cover %d kinds of streams, want all 12", len(covered))
	}
}

func TestMutatedHidingProofsAreRefused(t *testing.T) {
	testenv.Long(t)
	rng := rand.New(rand.NewPCG(5, 6))
	for seed := range uint64(6) {
		f := drawHiding(t, seed, 6)
		c, st := f.open(t)
		p := (&watched{}).prove(t, f)
		intact := c.Sys.Codec().Encode(nil, p)
		structure := verifiertest.NewStructure(c.Sys.Ext.Base, rng, p)
		all := slices.Concat(structure.Lists, structure.Numbers)
		for range 600 {
			undo := all[rng.IntN(len(all))]()
			if verifier.Verify(c.Sys, st, p) == nil {
				// Some fields are not encoded, and only the decoder refuses words that are not reduced.
				b := c.Sys.Codec().Encode(nil, p)
				if !bytes.Equal(b, intact) && verifier.VerifyBytes(c.Sys, st, b, len(b)) == nil {
					t.Fatalf("seed %d: a mutated proof is accepted", seed)
				}
			}
			undo()
		}
	}
}

func TestHidingRefusals(t *testing.T) {
	f := drawHiding(t, 0, 6)
	if _, err := f.proveWithSeed(t, nil, whole()); !errors.Is(err, stark.ErrNoMasks) {
		t.Errorf("without a seed: %v", err)
	}
	for name, c := range map[string]struct {
		change func(s *system.System)
		want   error
	}{
		"no random codewords":  {func(s *system.System) { s.Custom.Hiding = system.Hiding{Salt: 4} }, system.ErrHiding},
		"few random codewords": {func(s *system.System) { s.Custom.Hiding.RandomCodewords = s.Ext.D - 1 }, system.ErrHiding},
		"one chunk":            {func(s *system.System) { s.Circuit.Tables[0].LogChunks = 0 }, system.ErrHiding},
		"no blow-up": {func(s *system.System) {
			*s.Custom, s.FRI.LogBlowup = system.Protocol{Challenger: s.Custom.Challenger, Hiding: s.Hiding()}, 0
		}, system.ErrProtocol},
		"long salt":        {func(s *system.System) { s.Custom.Hiding.Salt = 33 }, system.ErrProtocol},
		"long salt in FRI": {func(s *system.System) { s.Custom.Hiding.FoldSalt = 33 }, system.ErrProtocol},
	} {
		key, _ := f.open(t)
		c.change(key.Sys)
		if _, err := definition.DecodeBody(definition.EncodeBody(key.Sys)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
	for seed, found := uint64(0), false; !found; seed++ {
		c, st := drawHiding(t, seed, 7).open(t)
		c.Sys.FRI.CapHeight = 7 + c.Sys.LogCosets()
		for i, h := range st.LogHeights {
			found = found || h < slices.Max(st.LogHeights) && c.Sys.Circuit.Tables[i].PrepWidth > 0
		}
		if err := c.Sys.CheckProvable(st.LogHeights); errors.Is(err, system.ErrHeights) != found {
			t.Errorf("seed %d: preprocessed columns are shorter than the cap: %t; got %v", seed, found, err)
		}
	}
	// Every table has 64 rows and is opened at two points.
	c, st := f.open(t)
	c.Sys.FRI.NumQueries = 32 - 2*c.Sys.Ext.D
	if err := c.Sys.CheckHeights(st.LogHeights); err != nil {
		t.Errorf("with as many queries as the rows allow: %v", err)
	}
	c.Sys.FRI.NumQueries++
	if err := c.Sys.CheckHeights(st.LogHeights); !errors.Is(err, system.ErrHiding) || !errors.Is(err, system.ErrHeights) {
		t.Errorf("with one query too many: %v", err)
	}
}
