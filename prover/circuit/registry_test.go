package circuit

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/pruning"
)

// checkedEntry is what every source is in this package's tests.
type checkedEntry interface {
	entry
	missing() []string
	// unique returns the properties that no two families may share.
	unique() map[string]any
}

// optional lists the fields of a source that may be zero. missing has its own rule for the last.
var optional = []string{"former", "take", "publicTable", "sampleChain"}

// missing lists the properties that the entry lacks. A field that is added to source is required
// unless it is listed in optional.
func (s *source[V, W]) missing() (names []string) {
	fields := reflect.ValueOf(s).Elem()
	for i := range fields.NumField() {
		if name := fields.Type().Field(i).Name; fields.Field(i).IsZero() && !slices.Contains(optional, name) {
			names = append(names, name)
		}
	}
	if s.priority != "" && !slices.Contains([]Priority{PriorityConsensus, PriorityState, PriorityPruning, PriorityTransaction}, s.priority) {
		names = append(names, "a known priority")
	}
	if s.rules != nil && len(s.variants) > 0 && (s.rules(s.variants[0]).Link == nil) != (s.sampleChain == nil) {
		names = append(names, "link together with sampleChain")
	}
	for _, e := range s.former {
		if e.version == 0 || e.logVersion == 0 || e.logVersion >= s.logVersion || len(e.variants) == 0 || e.weakness == "" {
			names = append(names, fmt.Sprintf("variants, a weakness and an earlier logVersion for version %d", e.version))
		}
	}
	return names
}

func (s *source[V, W]) unique() map[string]any {
	return map[string]any{"name": s.name, "hashDomain": s.hashDomain, "format": s.format, "magic": s.magic}
}

// registryFaults lists everything that is wrong with the entries.
func registryFaults(entries []entry) (faults []string) {
	owners := map[string]any{
		fmt.Sprint("hashDomain ", gadget.FamilyChain): "the chain",
		"hashDomain 7":  "a reservation",
		"hashDomain 8":  "a reservation",
		"hashDomain 99": "the negative cases of tests",
		"name other":    "the metric label for unknown families",
	}
	for _, e := range entries {
		properties := e.(checkedEntry).unique()
		name := properties["name"]
		for _, property := range e.(checkedEntry).missing() {
			faults = append(faults, fmt.Sprintf("%s lacks %s", name, property))
		}
		for property, value := range properties {
			key := fmt.Sprint(property, " ", value)
			if owner, taken := owners[key]; taken {
				faults = append(faults, fmt.Sprintf("%s repeats the %s of %s", name, key, owner))
			}
			owners[key] = name
		}
	}
	return faults
}

func TestRegistryEntriesAreCompleteAndDistinct(t *testing.T) {
	for _, fault := range registryFaults(registry) {
		t.Error(fault)
	}
}

func TestFaultyRegistryEntriesAreFound(t *testing.T) {
	type pruningSource = source[pruning.Variant, *pruning.Witness]
	model := registry[slices.IndexFunc(registry, func(e entry) bool { return e.family().Name == pruning.Family })].(*pruningSource)
	for want, change := range map[string]func(*pruningSource){
		"":                           func(*pruningSource) {},
		"new lacks priority":         func(s *pruningSource) { s.priority = "" },
		"new lacks a known priority": func(s *pruningSource) { s.priority = "urgent" },
		"new lacks describe":         func(s *pruningSource) { s.describe = nil },
		"new lacks hashDomain":       func(s *pruningSource) { s.hashDomain = 0 },
		"new lacks logVersion":       func(s *pruningSource) { s.logVersion = 0 },
		"new lacks rules":            func(s *pruningSource) { s.rules = nil },
		"new lacks link together with sampleChain":  func(s *pruningSource) { s.sampleChain = nil },
		"new repeats the hashDomain 5 of uptime":    func(s *pruningSource) { s.hashDomain = gadget.FamilyUptime },
		"new repeats the hashDomain 1 of the chain": func(s *pruningSource) { s.hashDomain = gadget.FamilyChain },
		"new repeats the magic rpp-wprn of pruning": func(s *pruningSource) { s.magic = pruning.WitnessMagic },
	} {
		added := *model
		added.name, added.hashDomain, added.format, added.magic = "new", 1000, "rpp-witness-new-1", "rpp-wnew"
		change(&added)
		if got := strings.Join(registryFaults(append(slices.Clone(registry), &added)), "; "); got != want {
			t.Errorf("faults %q, want %q", got, want)
		}
	}
}

func TestEveryStatementHasADescription(t *testing.T) {
	for _, f := range Families() {
		for _, s := range circuittest.FixtureOf(f.Name).Samples {
			publics, err := smallWitness(t, &f, s).Publics()
			if err != nil {
				t.Fatal(err)
			}
			for _, v := range f.Versions(s.Variant) {
				if sentence, err := v.Describe(publics); err != nil || !strings.HasSuffix(sentence, ".") || strings.Contains(sentence, "%!") {
					t.Errorf("%s/%s: %q, %v", f.Name, v.Name, sentence, err)
				}
				if _, err := v.Describe(nil); !errors.Is(err, ErrPublics) {
					t.Errorf("%s/%s without public values: %v", f.Name, v.Name, err)
				}
			}
		}
	}
}

// In a chain of samples, each statement starts where the previous one ends, and the two ends of
// a statement differ.
func TestBoundariesLinkSampleChains(t *testing.T) {
	for _, f := range Families() {
		s := circuittest.FixtureOf(f.Name).Samples[0]
		boundaries := func(w Witness) (start, end Boundary, err error) {
			publics, err := w.Publics()
			if err != nil {
				t.Fatal(err)
			}
			return Boundaries(f.Name, w.Variant(), publics)
		}
		if f.SampleChain == nil {
			if _, _, err := boundaries(smallWitness(t, &f, s)); err == nil {
				t.Errorf("%s cannot be bundled, but its statement has boundaries", f.Name)
			}
			continue
		}
		chain, err := f.SampleChain(SampleOptions{Variant: s.Variant, Size: s.Size, Seed: s.Seed}, 2)
		if err != nil {
			t.Fatal(err)
		}
		start, end, firstErr := boundaries(chain[0])
		next, _, nextErr := boundaries(chain[1])
		if err := errors.Join(firstErr, nextErr); err != nil || start == end || end != next {
			t.Errorf("%s: from %v to %v, then from %v: %v", f.Name, start, end, next, err)
		}
	}
}
