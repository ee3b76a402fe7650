//width:both

package key

import (
	"errors"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/system/weakness"
)

// A draft has what a remedy can change.
type draft struct {
	field         *field.Field
	degree, width int
	params        fri.Params
	protocol      system.Protocol
	logHeights    []int
}

func randomDraft(rng *rand.Rand) draft {
	d := draft{field: field.Fields[rng.IntN(len(field.Fields))], width: 2 << rng.IntN(10), logHeights: []int{rng.IntN(21), rng.IntN(12)}}
	for field.ChallengeExt(d.field, d.degree) == nil {
		d.degree = rng.IntN(6)
	}
	d.params = fri.Params{LogBlowup: 1 + rng.IntN(3), MaxLogArity: 1 + rng.IntN(3), NumQueries: 1 + rng.IntN(150), QueryPoWBits: rng.IntN(17), CapHeight: rng.IntN(6)}
	d.protocol = system.DefaultProtocol(merkle.Keccak, d.params)
	d.protocol.Format = system.Format(rng.IntN(2))
	if rng.IntN(2) == 0 {
		d.protocol.Hiding = system.Hiding{RandomCodewords: d.degree - rng.IntN(2), Salt: 1 + rng.IntN(4), FoldSalt: 4}
	}
	return d
}

// refusal returns the first weakness of the draft, if it has one.
func (d draft) refusal(t *testing.T, floor float64) (weakness.Weakness, bool) {
	c, rules := &air.Circuit{Field: d.field}, make([]lookup.Rules, len(d.logHeights))
	for i, h := range d.logHeights {
		b := air.NewBuilder(d.field, "t", d.width, 0)
		b.AssertEqual(b.Next(0), b.Main(0).Mul(b.Main(1)))
		c.Tables, rules[i] = append(c.Tables, b.Table()), lookup.Rules{LogHeight: h, Hiding: d.protocol.Hiding != system.Hiding{}}
	}
	s, err := system.OpenCustom(lookup.Pack(c, rules), field.ChallengeExt(d.field, d.degree), merkle.Keccak, d.params, d.protocol)
	if e, ok := errors.AsType[*weakness.Error](err); ok {
		return e.Weakness, true
	}
	if err != nil {
		t.Fatal(err)
	}
	if found := Weaknesses(s, &verifier.Statement{LogHeights: d.logHeights}, weakness.Leaks|weakness.Unsound); len(found) > 0 {
		return found[0], true
	}
	if below, ok := errors.AsType[*soundness.BelowFloorError](CheckFloor(s, d.logHeights, floor)); ok {
		return below.Weakness(), true
	}
	return weakness.Weakness{}, false
}

var remedyStep = regexp.MustCompile(`(raise \w+) from \d+ to (\d+)|(degree|lower cap_height to|pad every table to at least|pad the table to|at least|use) (\d+)`)

// apply makes the changes that a remedy names, and returns their names. Of two alternatives, it takes the given one.
func (d draft) apply(w weakness.Weakness, alternative int) (changed draft, names []string) {
	d.logHeights = slices.Clone(d.logHeights)
	steps := remedyStep.FindAllStringSubmatch(w.Remedy, -1)
	if w.Name == weakness.TableBelowCap {
		steps = steps[alternative : alternative+1]
	}
	for _, step := range steps {
		name := step[1] + step[3]
		number, _ := strconv.Atoi(step[2] + step[4])
		names = append(names, name)
		for i := range d.logHeights {
			for (name == "pad every table to at least" || name == "pad the table to" && i == w.Table) && 1<<d.logHeights[i] < number {
				d.logHeights[i]++
			}
		}
		if target := d.parameters()[name]; target != nil {
			*target = number
		}
	}
	return d, names
}

func (d *draft) parameters() map[string]*int {
	return map[string]*int{
		"raise num_queries": &d.params.NumQueries, "lower cap_height to": &d.params.CapHeight, "degree": &d.degree,
		"raise query_proof_of_work_bits": &d.params.QueryPoWBits, "raise commit_proof_of_work_bits": &d.params.CommitPoWBits,
		"raise batch_proof_of_work_bits": &d.protocol.BatchPoWBits, "raise ood_proof_of_work_bits": &d.protocol.OODPoWBits,
		"use": &d.protocol.Hiding.RandomCodewords, "at least": &d.protocol.Hiding.Salt,
	}
}

func TestEveryRemedyRemovesItsWeakness(t *testing.T) {
	rng, seen := rand.New(rand.NewPCG(1, 2)), map[string]bool{}
	for range 150 {
		d, floor := randomDraft(rng), float64(80+rng.IntN(41))
		for w, refused := d.refusal(t, floor); refused; {
			changed, names := d.apply(w, rng.IntN(2))
			next, remains := changed.refusal(t, floor)
			// The floor is checked last, so its remedy must leave no weakness at all.
			if remains && (w.Name == weakness.LowSecurity || next.Name == w.Name && next.Table == w.Table) {
				t.Fatalf("%+v, floor %g: after %q, there is still %s", d, floor, w.Remedy, next)
			}
			for _, name := range names {
				seen[name] = true
			}
			if w.Name == weakness.LowSecurity && len(names) == 1 && names[0][:5] == "raise" {
				*changed.parameters()[names[0]]--
				if _, short := changed.refusal(t, floor); !short {
					t.Errorf("%+v, floor %g: less than %q suffices", d, floor, w.Remedy)
				}
			}
			d, w, refused = changed, next, remains
		}
	}
	for name := range new(draft).parameters() {
		if !seen[name] {
			t.Errorf("no remedy has the step %q", name)
		}
	}
}
