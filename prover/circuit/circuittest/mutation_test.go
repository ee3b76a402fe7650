package circuittest_test

import (
	"hash/fnv"
	"slices"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/platform/testenv"
)

// truths are the shared tables that answer by themselves what is true. Other shared tables
// are tried together with them, and with anyone in place of the family.
var truths = []string{"p2", "range8", "limbs", "empty"}

// shared are all tables that are not a family's own.
var shared = append([]string{"sponge", "tree", "path", "update", "chains"}, truths...)

// anyones are the shared tables that stand for what a liar has at hand: whoever has a key
// signs what he likes, and whoever keeps a tree makes the paths to what he puts there. With
// a family's own tables, anyone is in their place.
var anyones = []string{"chains", "path", "update"}

// mutation is what became of the circuits that lack one thing.
type mutation struct {
	known   map[string]bool   // keys of all that there is
	noticed map[string]string // by key: by what
	missed  map[string]string // by key: what is missing
}

// mutate leaves out every constraint and every interaction of the small variants of all
// families, one at a time. Negative cases are tried first; then lies are made up. Of what
// no case notices, one in scale is tried.
func mutate(t *testing.T, scale int) *mutation {
	y := &mutation{known: map[string]bool{}, noticed: map[string]string{}, missed: map[string]string{}}
	eachFamily(t, func(t *testing.T, f *trial) {
		for _, c := range f.cases() {
			v, err := f.Variant(c.Variant)
			if err != nil {
				t.Fatal(err)
			}
			built := v.Circuit()
			for _, m := range circuittest.Kills(built, c.Traces, c.Publics) {
				y.noticed[m.Key(built)] = c.Name
			}
		}
	})
	y.forge(short(t), true, scale, func(table string) bool { return table == "sponge" })
	eachFamily(t, func(t *testing.T, f *trial) {
		for _, s := range f.samples {
			in := f.instance(t, s)
			outside := &instance{name: in.name}
			outside.circuit, outside.traces, outside.publics = circuittest.Isolate(in.circuit, in.traces, in.publics, func(table string) bool {
				return !slices.Contains(anyones, table)
			})
			y.forge(outside, true, scale, func(table string) bool { return !slices.Contains(shared, table) && table != "anyone" })
			for i := range in.circuit.Tables {
				if name := in.circuit.Tables[i].Name; slices.Contains(shared, name) {
					alone := &instance{name: in.name + ", " + name + " alone"}
					alone.circuit, alone.traces, alone.publics = circuittest.Isolate(in.circuit, in.traces, in.publics, func(table string) bool {
						return table == name || slices.Contains(truths, table)
					})
					y.forge(alone, true, scale, func(table string) bool { return table == name })
				}
			}
		}
	})
	return y
}

// forge makes up lies for what has not been noticed yet of some tables.
func (y *mutation) forge(in *instance, alone bool, scale int, mine func(table string) bool) {
	var forger *circuittest.Forger
	for _, m := range circuittest.Mutants(in.circuit) {
		key := m.Key(in.circuit)
		y.known[key] = true
		if redundant[key] != "" || elsewhere[key] != "" || y.noticed[key] != "" || !mine(in.circuit.Tables[m.Table].Name) || !sampled(key, scale) {
			continue
		}
		if forger == nil {
			forger = circuittest.NewForger(in.circuit, in.traces, in.publics, alone)
		}
		if x := forger.Forge(m); x != nil && x.False {
			y.noticed[key] = "a lie of " + in.name
			delete(y.missed, key)
		} else {
			y.missed[key] = in.name + ": " + m.Describe(in.circuit)
		}
	}
}

// sampled chooses one key in scale, the same in every variant.
func sampled(key string, scale int) bool {
	h := fnv.New32a()
	h.Write([]byte(key))
	return h.Sum32()%uint32(scale) == 0
}

func (y *mutation) report(t *testing.T) {
	for key, what := range y.missed {
		t.Errorf("nothing notices that it is missing: %s. Write a negative case, or say in redundant why nothing needs it: %q", what, key)
	}
	for _, list := range []map[string]string{redundant, elsewhere} {
		for key := range list {
			if !y.known[key] {
				t.Errorf("%q is in no circuit: take it off the list, and see whether reasons of others rest on it", key)
			}
		}
	}
	for key, why := range redundant {
		if by := y.noticed[key]; by != "" {
			t.Errorf("%q is needed: without it, %q goes through. It is listed as redundant: %s", key, by, why)
		}
	}
}

// Whatever is left out of a circuit, some lie goes through.
func TestMutants(t *testing.T) {
	testenv.FullOnly(t, "tests the other tests")
	mutate(t, gateScale(t)).report(t)
}
