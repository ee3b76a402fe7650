package aggregate

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// These tests plan aggregates with the released set. Items depend only on records, so nothing is proved.

// unproved returns n leaves without proofs, which follow each other.
func unproved(family, variant string, n int) (inputs []Input) {
	for _, w := range samples(family, variant, testChain, n) {
		inputs = append(inputs, Input{Leaf: &container.File{
			Family: family, Variant: variant, Profile: released.leafProfile.Name, Hash: merkle.Poseidon2.String(), Field: base.Name(),
			ChainID: testChain, Fingerprint: SetOf(testChain).named("lift/" + family + "/" + variant).Leaf.Fingerprint, Publics: must(w.Publics()),
		}})
	}
	return inputs
}

// history is the head of a history with the items files of its appends.
type history struct {
	Verified
	files [][]byte
}

func (h *history) append(inputs ...Input) {
	if h.File != nil {
		inputs = append([]Input{{Aggregate: h.File}}, inputs...)
	}
	h.File = &File{ChainID: testChain, Program: Join.String(), Record: must(SetOf(testChain).Plan(inputs)).Record}
	h.files = append(h.files, must(EncodeItems(inputs)))
}

func TestLeavesOfALongHistory(t *testing.T) {
	testenv.Long(t)
	const appends = 2000
	rng, blocks := rand.New(rand.NewPCG(1, 2)), unproved("pruning", "block-16", 5)
	var h history
	var want []Digest
	var counts []uint32 // after each append
	for range appends {
		var inputs []Input
		for range 1 + rng.IntN(3) {
			f := blocks[rng.IntN(len(blocks))].Leaf
			inputs, want = append(inputs, Input{Leaf: f, Loose: true}), append(want, itemDigest(f.Fingerprint, false, f.Publics))
		}
		h.append(inputs...)
		counts = append(counts, h.Count)
	}

	const lost = 1000
	l := must(h.Leaves(slices.Delete(slices.Clone(h.files), lost, lost+1)...))
	if l.Shown != h.Count-counts[lost] || !slices.Equal(l.Gaps, []Gap{{1, counts[lost]}}) || len(l.Unused) != lost || !errors.Is(l.CheckAllShown(), ErrUnseen) {
		t.Errorf("without one file: %s, the gaps %v, and %d unused files", l, l.Gaps, len(l.Unused))
	}

	h.append() // The file of a seal lists only the head.
	rng.Shuffle(len(h.files), reflect.Swapper(h.files))
	if !slices.EqualFunc(must(h.AllLeaves(h.files...)), want, func(it Item, d Digest) bool { return it.Items == d && len(it.Statement) > 0 }) {
		t.Error("the files do not show the leaves in the order of their appends")
	}
}

// Any leaf can be written as an aggregate of one leaf, and the digests still match.
func TestHiddenLeavesAreReported(t *testing.T) {
	inputs := slices.Concat(unproved("state", "block-4", 2), unproved("pruning", "block-16", 2))
	inputs[3].Loose = true
	var h history
	h.append(inputs...)
	for hidden := range 1 << len(inputs) {
		listed, want := slices.Clone(inputs), map[string]uint32{}
		for i, family := range []string{"state", "state", "pruning", ""} {
			if hidden>>i&1 == 1 {
				listed[i] = Input{Aggregate: &File{Record: must(SetOf(testChain).Plan(inputs[i : i+1])).Record}}
				want[family]++
			}
		}
		file := must(EncodeItems(listed))
		l, got, gaps := must(h.Leaves(file)), map[string]uint32{}, 0
		for _, u := range l.Unseen {
			got[u.Family] = u.Count
		}
		for _, g := range l.Gaps {
			gaps |= 1<<g.Last - 1<<(g.First-1)
		}
		if !reflect.DeepEqual(got, want) || gaps != hidden || l.Shown != 4-want["state"]-want["pruning"]-want[""] {
			t.Errorf("hidden %04b: %s, the gaps %v, unseen %v", hidden, l, l.Gaps, got)
		}
		if _, err := h.AllLeaves(file); errors.Is(err, ErrUnseen) != (hidden != 0) {
			t.Errorf("hidden %04b: %v", hidden, err)
		}
		if _, err := h.AllLeaves(file, h.files[0], file); err != nil {
			t.Errorf("hidden %04b, beside the complete file: %v", hidden, err)
		}
		if same := ItemsFileName(file) == ItemsFileName(h.files[0]); same != (hidden == 0) || !strings.HasPrefix(ItemsFileName(file), "000000004-") {
			t.Errorf("hidden %04b: the file has the name %s", hidden, ItemsFileName(file))
		}
	}
	for name, files := range map[string][][]byte{"no file": nil, "only the root": {must(EncodeItems([]Input{{Aggregate: h.File}}))}} {
		if _, err := h.AllLeaves(files...); !errors.Is(err, ErrUnseen) || !strings.Contains(err.Error(), "0 of 4 leaves shown") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := h.Leaves(must(EncodeItems(inputs[:3]))); !errors.Is(err, ErrItems) {
		t.Errorf("the file of another aggregate: %v", err)
	}
	wantChild(t, "a malformed file", second(h.Leaves(h.files[0], []byte("{}"))), 2, ErrItems)
}

func TestRepeatedSubtreesAreBounded(t *testing.T) {
	var h history
	h.append(Input{Leaf: unproved("pruning", "block-16", 1)[0].Leaf, Loose: true})
	for range countBits - 1 {
		if h.append(Input{Aggregate: h.File}); h.Count == 8 && len(must(h.AllLeaves(h.files...))) != 8 {
			t.Error("a repeated leaf is not shown each time")
		}
	}
	if _, err := h.Leaves(h.files...); !errors.Is(err, ErrItems) {
		t.Errorf("%d leaves: %v", h.Count, err)
	}
}

func TestRecordNamesItsUnseenValues(t *testing.T) {
	r := Record{Count: 5, Chains: [MaxChains]Chain{{Count: 1}, {Count: 1, Start: circuit.Boundary{Chain: 987}}, {Count: 1}, {Count: 1}}}
	for name, value := range map[string]string{
		"leaves":             "0 of 5 leaves shown",
		"state.chain":        "987",
		"transaction.unseen": "list, count, fees",
		"state.unseen":       "list, count, fees",
		"pruning.unseen":     "previous, pruned, kept, removed, removed_digest, header",
		"uptime.unseen":      "epoch, accumulator, claim.address, claim.key, claim.start, claim.end, windows",
		"other.unseen":       "the family and all public values",
	} {
		if !slices.Contains(r.Values(), circuit.Value{Name: name, Value: value}) {
			t.Errorf("%s is not %q in %v", name, value, r.Values())
		}
	}
}

// replaced returns the released edition with another commitment for one program.
func replaced(name string, stillSound bool) edition {
	programs := slices.Clone(SetOf(testChain).programs)
	l := &programs[slices.IndexFunc(programs, func(l listing) bool { return l.Name == name })]
	l.Commitment[0], l.StillSound = l.Commitment[0]^1, stillSound
	return edition{programs}
}

func TestReplacedProgramsAreWithdrawn(t *testing.T) {
	const join, seal = "join", "seal/keccak"
	now := edition{SetOf(testChain).programs}
	for name, c := range map[string]struct {
		earlier []edition
		want    string // whether the join and the seal of each earlier edition are accepted
	}{
		"a repaired program":                  {[]edition{replaced(segmentLift, false)}, "[false false]"},
		"a sound program that was replaced":   {[]edition{replaced(segmentLift, true)}, "[true true]"},
		"a repaired seal":                     {[]edition{replaced(seal, false)}, "[true false]"},
		"an edition before the faulty one":    {[]edition{now, replaced(join, false)}, "[true true false false]"},
		"an edition that adopts a faulty one": {[]edition{replaced(join, false), replaced(join, true)}, "[false false false false]"},
	} {
		s := newSet(released, append(c.earlier, now), testChain)
		var got []bool
		for _, old := range s.earlier {
			for _, program := range []string{join, seal} {
				_, _, err := s.locate(&File{ChainID: testChain, Program: program, Record: Record{Set: old.Root()}})
				got = append(got, !errors.Is(err, ErrSet))
			}
			// Without this entry, the program adopt refuses the set too, whatever the prover runs.
			if listed := slices.Contains(s.entries, tagEarlier.hash(old.Root())); listed != got[len(got)-2] {
				t.Errorf("%s: the entry of the earlier set is present: %t", name, listed)
			}
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}

func TestItemsRuleOutASupersededCircuit(t *testing.T) {
	const lift = "lift/state/block-4"
	set := newSet(released, []edition{replaced(lift, true), {SetOf(testChain).programs}}, testChain)
	old := &leafListing{Family: "state", Variant: "block-4", Version: 1, Fingerprint: hexBytes{1}}
	set.earlier[0].named(lift).Leaf = old
	h, inputs := history{Verified: Verified{set: set, verifier: set}}, unproved("state", "block-4", 1)
	h.append(inputs...)
	check := func(what string, weak bool, files ...[]byte) {
		l := must(h.Leaves(files...))
		if err := l.CheckMinVersion(2); errors.Is(err, circuit.ErrMinVersion) != weak || (l.Weakness() != "") != weak {
			t.Errorf("%s: %v, with the weakness %q", what, err, l.Weakness())
		}
	}
	check("an unseen leaf", true)
	check("a leaf of version 2", false, h.files...)
	inputs[0].Leaf.Publics = inputs[0].Leaf.Publics[:7] // Version 1 has seven tables.
	inputs[0].Leaf.Fingerprint, h.Items = old.Fingerprint, itemDigest([32]byte(old.Fingerprint), true, inputs[0].Leaf.Publics)
	check("a leaf of version 1", true, must(EncodeItems(inputs)))
}
