package aggregate

import (
	"bytes"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/verifier"
)

func TestAggregateOfTwoFamilies(t *testing.T) {
	w := smallWorld()
	pruning := leaves(w.set, "pruning", "block-16", 1)[0]
	inputs := []Input{{Leaf: w.segments[0]}, {Leaf: pruning}, {Aggregate: w.lifts[1]}, {Aggregate: w.lifts[2]}, {Leaf: pruning, Loose: true}}
	file := must(run(w.prover, must(w.set.Plan(inputs)), inputs))
	v := must(w.set.Verify(file))
	span := must(bundle.Check([]bundle.Statement{bundle.Of(w.segments[0]), bundle.Of(w.segments[1]), bundle.Of(w.segments[2])}))
	chain := func(family string) Chain { return v.Chains[slices.Index(ChainFamilies(), family)] }
	if c := chain("state"); v.Count != 5 || c.Count != 3 || c.Start.Root != span.Before || c.End.Root != span.After || chain("pruning").Count != 1 {
		t.Errorf("the aggregate states %+v", v.Record)
	}

	listed := must(EncodeItems(inputs))
	var indented bytes.Buffer
	if err := json.Indent(&indented, listed, "", "  "); err != nil {
		t.Fatal(err)
	}
	items := must(w.set.CheckItems(v, indented.Bytes()))
	if len(items) != 5 || !items[1].Linked || items[4].Linked || items[4].Family != "pruning" || items[2].Items != w.lifts[1].Items {
		t.Errorf("the items are %+v", items)
	}
	for name, other := range map[string][]byte{
		"one fewer":     must(EncodeItems(inputs[:4])),
		"another order": must(EncodeItems([]Input{inputs[0], inputs[4], inputs[2], inputs[3], inputs[1]})),
		"another leaf":  must(EncodeItems(append(inputsOf(w.segments[1]), inputs[1:]...))),
		"no items":      must(json.Marshal(itemsFile{Format: ItemsFormat})),
		"not JSON":      file,
		"more text":     append(slices.Clone(listed), '}'),
		"a hidden key":  bytes.Replace(listed, []byte(`"public_values"`), []byte(`"public_values":[[1]],"Public_Values"`), 1),
	} {
		if _, err := w.set.CheckItems(v, other); !errors.Is(err, ErrItems) {
			t.Errorf("%s: %v", name, err)
		}
	}

	for _, hash := range []merkle.Kind{merkle.Poseidon2, merkle.Keccak} {
		sealed := must(w.prover.Prove(Witness{Kind: Seal, Hash: hash}, [][]byte{file}, onCPU))
		if s, err := w.set.Verify(sealed.Encode()); err != nil || s.Record != v.Record || !s.Sealed() {
			t.Errorf("seal with %s: %v", hash, err)
		}
		_, err := w.set.Plan([]Input{{Aggregate: sealed}})
		wantChild(t, "a seal as an input", err, 1, ErrInput)
	}
}

// An adopt keeps the items of its child, so they may have keys that only an earlier set lists.
func TestItemsOfAnEarlierSet(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	withoutLifts := edition{slices.DeleteFunc(slices.Clone(w.set.programs), func(l listing) bool { return l.Leaf != nil })}
	later, adopted := newSet(w.set.scheme, []edition{{w.set.programs}, withoutLifts}, testChain), *w.lifts[0]
	adopted.Program, adopted.Set = Adopt.String(), later.Root()
	if items, err := later.CheckItems(&Verified{File: &adopted}, must(EncodeItems(inputsOf(w.segments[0])))); err != nil || items[0].Family != "state" {
		t.Errorf("the items are %+v: %v", items, err)
	}
}

func TestPlanWithoutNodesVerifiesItsInput(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	whole := w.stating(Record{Set: w.set.Root(), Count: 1})
	plan, bad := must(w.set.Plan([]Input{{Aggregate: whole}})), *whole
	if !bytes.Equal(must(run(w.prover, plan, []Input{{Aggregate: whole}})), whole.Encode()) {
		t.Error("the result is not the input")
	}
	bad.Proof = damaged(bad.Proof)
	wantChild(t, "a damaged proof", second(run(w.prover, plan, []Input{{Aggregate: &bad}})), 1, nil)
	wantChild(t, "another aggregate", second(run(w.prover, plan, []Input{{Aggregate: w.lifts[0]}})), 1, ErrInput)
}

// A node has the same bytes with another prover, another device and another plan of shards.
func TestNodeIsAFunctionOfItsChildren(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	children := [][]byte{w.lifts[0].Encode(), w.lifts[1].Encode()}
	other, o := NewProver(w.set), onCPU
	defer other.Release()
	o.Device, o.Plan.LogShards = device.NewCPU(1), 1
	if !bytes.Equal(must(w.prover.Prove(Witness{Kind: Join}, children, onCPU)).Encode(), must(other.Prove(Witness{Kind: Join}, children, o)).Encode()) {
		t.Error("two provers make different joins")
	}
}

func TestHistoryOutlivesItsSet(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	old := w.earlier()
	if v, err := w.set.VerifyNode(old.Encode()); err != nil || !v.Earlier {
		t.Errorf("a node of the earlier set: %v", err)
	}
	inputs := []Input{{Aggregate: old}, {Aggregate: w.lifts[1]}, {Aggregate: w.lifts[2]}}
	plan := must(w.set.Plan(inputs))
	file := must(run(w.prover, plan, inputs))
	if v := must(w.set.Verify(file)); plan.Nodes[0].Kind != Adopt || v.Earlier || v.Record != must(w.set.Plan(inputsOf(w.segments...))).Record {
		t.Errorf("the history states %+v", v.Record)
	}
	if _, err := w.set.earlier[0].Verify(file); !errors.Is(err, ErrSet) {
		t.Errorf("the earlier release: %v", err)
	}
	_, err := w.prover.Prove(Witness{Kind: Join}, [][]byte{old.Encode(), w.lifts[1].Encode()}, onCPU)
	wantChild(t, "a join without an adopt", err, 1, ErrInput)
	_, err = w.prover.Prove(Witness{Kind: Adopt}, [][]byte{w.lifts[0].Encode()}, onCPU)
	wantChild(t, "an adopt of the current set", err, 1, ErrInput)
}

func TestRefusalsNameTheInput(t *testing.T) {
	testenv.Long(t)
	w := smallWorld()
	for want, change := range map[string]func(*container.File){
		`the hash "keccak"`:             func(f *container.File) { f.Hash = "keccak" },
		"the development profile fast":  func(f *container.File) { f.Profile = "fast" },
		`the profile "production-fast"`: func(f *container.File) { f.Profile = "production-fast" },
		"bound to chain 8":              func(f *container.File) { f.ChainID++ },
		"has no key":                    func(f *container.File) { f.Fingerprint[0]++ },
		"log heights":                   func(f *container.File) { f.LogHeights = slices.Repeat([]int{1}, len(f.LogHeights)) },
		"proof rejected":                func(f *container.File) { f.Proof = damaged(f.Proof) },
		"malformed public values":       func(f *container.File) { f.Publics = f.Publics[1:] },
	} {
		bad := *w.segments[1]
		change(&bad)
		inputs := []Input{{Aggregate: w.lifts[0]}, {Leaf: &bad}, {Aggregate: w.lifts[2]}}
		plan, err := w.set.Plan(inputs)
		if err == nil {
			_, err = run(w.prover, plan, inputs)
		}
		if wantChild(t, want, err, 2, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	_, err := w.set.Plan([]Input{{Leaf: w.segments[0], Loose: true}})
	wantChild(t, "a loose segment", err, 1, bundle.ErrLink)
	for _, witness := range []Witness{{}, {Kind: Join}, {Kind: Seal, Hash: merkle.KeccakBytes}, {Kind: Seal + 1}} {
		if _, err := w.prover.Prove(witness, [][]byte{w.lifts[0].Encode()}, onCPU); !errors.Is(err, ErrInput) {
			t.Errorf("%+v: %v", witness, err)
		}
	}
}

// A plan accepts exactly the lists that make a bundle.
func TestPlanAgreesWithBundles(t *testing.T) {
	testenv.Long(t)
	w, rng, accepted := smallWorld(), rand.New(rand.NewPCG(5, 6)), 0
	for range 300 {
		var files []*container.File
		var stated []bundle.Statement
		for i := range 1 + rng.IntN(4) {
			f := w.segments[(i+rng.IntN(5)/3*rng.IntN(3))%3]
			files, stated = append(files, f), append(stated, bundle.Of(f))
		}
		_, want := bundle.Check(stated)
		if _, err := w.set.Plan(inputsOf(files...)); (err == nil) != (want == nil) {
			t.Fatalf("the plan says %v, but the bundle says %v", err, want)
		} else if err == nil {
			accepted++
		}
	}
	if accepted == 0 {
		t.Error("no list was valid")
	}
}

// The golden file is a sealed aggregate of two state blocks and a loose pruning proof on chain 7. Every
// later release must accept it, unless a circuit of its set has been superseded.
func TestGoldenFile(t *testing.T) {
	file, set := must(os.ReadFile("testdata/sample.v1.aggregate")), NewSet(testChain)
	v := must(set.Verify(file))
	if !bytes.Equal(v.Encode(), file) || v.Count != 3 || v.Chains[1].Count != 2 || v.Bits < 105 || v.CheckMinVersion(2) != nil {
		t.Errorf("the file states %+v with %.2f bits", v.Record, v.Bits)
	}
	if items := must(set.CheckItems(v, must(os.ReadFile("testdata/sample.v1.items.json")))); len(items) != 2 {
		t.Errorf("%d items", len(items))
	}
	if _, err := NewSet(testChain + 1).Verify(file); !errors.Is(err, ErrSet) {
		t.Errorf("another chain: %v", err)
	}
	for name, change := range map[string]func(*File){
		"count":   func(f *File) { f.Count++ },
		"items":   func(f *File) { f.Items[7] ^= 1 },
		"chain":   func(f *File) { f.Chains[0], f.Chains[1] = f.Chains[1], f.Chains[0] },
		"start":   func(f *File) { f.Chains[1].Start.Root = f.Items },
		"height":  func(f *File) { f.Chains[1].End.Height.Hi++ },
		"program": func(f *File) { f.Program = Join.String() },
		"proof":   func(f *File) { f.Proof = damaged(f.Proof) },
	} {
		f := *v.File
		change(&f)
		if _, err := set.Verify(f.Encode()); !isRejection(err) {
			t.Errorf("another %s: %v", name, err)
		}
	}
	for n := range 500 {
		flipped := slices.Clone(file)
		flipped[n] ^= 0x80
		for _, bad := range [][]byte{file[:n], flipped} {
			if _, err := Decode(bad); !errors.Is(err, ErrFile) {
				t.Fatalf("damage at byte %d: %v", n, err)
			}
		}
	}
}

func isRejection(err error) bool {
	_, ok := errors.AsType[*verifier.Error](err)
	return ok
}

// withChecksum returns a copy of a file's content that ends with its checksum.
func withChecksum(content []byte) []byte {
	sum := blake3.Sum256(content)
	return slices.Concat(content, sum[:])
}

func FuzzDecode(f *testing.F) {
	f.Add((&File{Program: "join", Record: Record{Count: 2, Chains: [MaxChains]Chain{1: {Count: 1}}}, Proof: []byte{1}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		// Without a new checksum, every changed file would be refused.
		for _, b := range [][]byte{b, withChecksum(b[:max(0, len(b)-32)])} {
			if file, err := Decode(b); err == nil && !bytes.Equal(file.Encode(), b) {
				t.Error("the file has a second encoding")
			}
		}
	})
}
