package aggregate

import (
	"encoding/json"
	goflag "flag"
	"math"
	"os"
	"reflect"
	"slices"
	"testing"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/circuit"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
)

var update = goflag.Bool("update", false, "rewrite the last edition of catalog.json")

// describe compiles a program and lists it. The caller releases the key.
func describe(sc *scheme, l listing) (listing, *loaded) {
	bits := func(s *system.System, heights []int) float64 {
		return math.Floor(100*must(key.Analyse(s, heights)).Proven().Bits()) / 100
	}
	layer := sc.layerOf(&l)
	made := must(layer.commit(must(sc.compile(&l)), cpu))
	l.Commitment, l.Bits = made.key.Sys.PrepCap[0].Bytes(), bits(made.key.Sys, []int{layer.logRows})
	if l.Leaf != nil {
		k := must(sc.leafKey(&l))
		l.Leaf.Fingerprint, l.Bits = hexBytes(k.fingerprint), min(l.Bits, bits(k.system, k.heights))
	}
	return l, made
}

// programsFor names the programs of an edition with lifts for the variants that match.
func programsFor(matches func(*circuit.Variant) bool) []listing {
	list := []listing{{Name: Join.String()}, {Name: Adopt.String()}, {Name: sealName(merkle.Poseidon2)}, {Name: sealName(merkle.Keccak)}}
	for _, f := range circuit.Families() {
		for _, v := range f.Variants {
			if matches(&v) {
				list = append(list, listing{Name: "lift/" + v.Family + "/" + v.Name, Leaf: &leafListing{Family: v.Family, Variant: v.Name, Version: v.Version}})
			}
		}
	}
	return list
}

// TestCatalog compiles every program of the release, from its system alone, and compares the commitments
// with the catalog. Each program must leave some headroom in every unit.
func TestCatalog(t *testing.T) {
	testenv.FullOnly(t, "commits to every program")
	const mostPercent = 97
	var now edition
	for _, l := range programsFor(func(*circuit.Variant) bool { return true }) {
		l, made := describe(released, l)
		made.key.Release()
		now.Programs = append(now.Programs, l)
		t.Logf("%s: %v, %.2f bits", l.Name, made.Code.Counts(), l.Bits)
		for u, n := range made.Code.Counts() {
			if capacity := machine.Unit(u).Lanes() << made.logRows; 100*n > mostPercent*capacity {
				t.Errorf("%s uses %d of %d operations of unit %s", l.Name, n, capacity, machine.Unit(u))
			}
		}
		if l.Bits < soundness.DefaultFloor {
			t.Errorf("%s has %.2f proven bits", l.Name, l.Bits)
		}
	}
	catalog := slices.Clone(editions())
	last := &catalog[len(catalog)-1]
	if *update {
		*last = now
		if err := os.WriteFile("catalog.json", append(must(json.MarshalIndent(catalog, "", "  ")), '\n'), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if !reflect.DeepEqual(*last, now) {
		t.Error("catalog.json is out of date; see \"Changing the set\" in docs/chain/circuits/aggregate.md")
	}
}

// An adopt verifies the nodes of earlier releases with the machine, the parameters and the record of this
// release. A change to one of them would end every history, and a new catalog would not show that.
func TestWhatAdoptsRelyOnIsUnchanged(t *testing.T) {
	const seed = "ab751b53da74d520781b8d3714d80c00e3599347516ef55a8e295031123cc132" // covers the machine and its parameters
	if got := Digest(released.inner.system().Seed).String(); got != seed {
		t.Errorf("the seed of the machine is %s, want %s", got, seed)
	}
	want := []string{"transaction", "state", "pruning", "uptime"}
	if got := ChainFamilies(); !slices.Equal(got[:len(want)], want) {
		t.Errorf("the chains of a record are %v, but they must begin with %v", got, want)
	}
}
