package circuittest_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier/verifiertest"
)

const chain = small.Chain

var cpu = device.NewCPU(2)

// finished is a proof of a small variant, and what it is judged by.
type finished struct {
	family *circuit.Family
	vk     *key.Verifying
	format codec.Format
	spec   *spec.Spec
	file   []byte
}

var made sync.Map // finished proofs by family

func finish(tb testing.TB, f *trial) *finished {
	tb.Helper()
	if p, ok := made.Load(f.Name); ok {
		return p.(*finished)
	}
	w, err := f.samples[0].Witness()
	if err != nil {
		tb.Fatal(err)
	}
	in, err := family.Prepare(f.Name, w)
	if err != nil {
		tb.Fatal(err)
	}
	p := &finished{family: f.Family}
	if p.vk, err = derive.Verifying(in.Variant, withoutWork, merkle.Poseidon2, cpu); err != nil {
		tb.Fatal(err)
	}
	keys := family.Keys{VK: p.vk}
	if keys.PK, err = derive.Proving(p.vk, in.Variant.Circuit(), chain, cpu); err != nil {
		tb.Fatal(err)
	}
	defer keys.Release()
	p.format = codec.Format{Ext: keys.PK.Sys.Ext, Hash: keys.PK.Sys.Hash}
	if p.spec, w, err = in.Spec(p.vk, chain); err != nil {
		tb.Fatal(err)
	}
	m, err := family.Make(&keys, p.spec, w, engine.Options{Device: cpu, Plan: shard.DefaultPlan()})
	if err != nil {
		tb.Fatal(err)
	}
	p.file = m.File.Encode()
	made.Store(f.Name, p)
	return p
}

// withoutWork is the profile of the proofs: that of development without proofs of work.
// An attacker would do the work anew after each change; here what he meets next decides.
var withoutWork = soundness.Profile{Name: "fast", Degree: 4, LogBlowup: 1, NumQueries: 84, MaxLogArity: 3}

// fewer asks for one query less.
var fewer = func() soundness.Profile {
	p := withoutWork
	p.NumQueries--
	return p
}()

// attack is a manipulation of a finished proof. Whoever makes it has everything: he writes
// the file anew, digest included, and asks for it to be judged by a spec and a key that
// say the same as the file.
type attack struct {
	name string
	vk   *key.Verifying
	spec *spec.Spec
	file []byte
}

// forge makes an attack from a copy of the proof file.
func (p *finished) forge(name string, change func(f *container.File, s *spec.Spec, a *attack)) attack {
	f, err := container.Decode(bytes.Clone(p.file)) // the proof stays where it is
	if err != nil {
		panic(err) // just made
	}
	s := *p.spec
	a := attack{name: name, vk: p.vk, spec: &s}
	change(f, &s, &a)
	s.Family, s.Variant, s.Profile, s.Hash, s.Field = a.vk.Family, a.vk.Variant, a.vk.Profile.Name, a.vk.Hash.String(), a.vk.Field
	s.Fingerprint, s.ChainID, s.Publics = a.vk.Fingerprint(), f.ChainID, f.Publics
	f.Family, f.Variant, f.Profile, f.Hash, f.Field, f.Fingerprint = s.Family, s.Variant, s.Profile, s.Hash, s.Field, s.Fingerprint
	a.file = f.Encode()
	return a
}

// reproof makes an attack from a change to the proof's bytes.
func (p *finished) reproof(name string, change func(b []byte) []byte) attack {
	return p.forge(name, func(f *container.File, _ *spec.Spec, _ *attack) { f.Proof = change(f.Proof) })
}

// statements claim something else with the same proof.
func (p *finished) statements(tb testing.TB) []attack {
	var all []attack
	add := func(name string, change func(f *container.File, s *spec.Spec, a *attack)) {
		all = append(all, p.forge(name, change))
	}
	for t, values := range p.spec.Publics {
		for i := range values {
			add(fmt.Sprintf("public value %d of table %s", i, p.vk.Tables[t].Name), func(f *container.File, _ *spec.Spec, _ *attack) {
				f.Publics[t][i] = field.KoalaBear.Add(f.Publics[t][i], field.KoalaBear.One())
			})
		}
	}
	add("another chain", func(f *container.File, _ *spec.Spec, _ *attack) { f.ChainID++ })
	for i := range p.vk.Heights[0] {
		add(fmt.Sprintf("another height of table %s", p.vk.Tables[i].Name), func(f *container.File, _ *spec.Spec, _ *attack) { f.LogHeights[i]++ })
	}
	v, err := p.family.Variant(p.vk.Variant)
	if err != nil {
		tb.Fatal(err)
	}
	under := func(name string, v *circuit.Variant, profile soundness.Profile, hash merkle.Kind) {
		vk, err := derive.Verifying(v, profile, hash, cpu)
		if errors.Is(err, system.ErrHeights) {
			return // no variant so small has a key of this profile
		}
		if err != nil {
			tb.Fatal(err)
		}
		add("the key of "+name, func(f *container.File, _ *spec.Spec, a *attack) {
			a.vk, f.LogHeights = vk, slices.Clone(v.Heights[0])
			publics := make([][]field.Elem, len(vk.Tables)) // as many as the key asks for
			for i, t := range vk.Tables {
				publics[i] = make([]field.Elem, t.Publics)
				if i < len(f.Publics) {
					copy(publics[i], f.Publics[i])
				}
			}
			f.Publics = publics
		})
	}
	for _, profile := range soundness.Profiles() {
		under("profile "+profile.Name, v, profile, p.vk.Hash)
	}
	under("a query less", v, fewer, p.vk.Hash)
	under("another hash", v, withoutWork, merkle.Keccak)
	for i := range p.family.Variants {
		if w := &p.family.Variants[i]; w.Name != v.Name {
			under("variant "+w.Name, w, withoutWork, p.vk.Hash)
		}
	}
	return all
}

// labels say of the file something that its judge does not ask for.
func (p *finished) labels() []attack {
	var all []attack
	for name, change := range map[string]func(f *container.File){
		"family":          func(f *container.File) { f.Family = "nobody" },
		"variant":         func(f *container.File) { f.Variant += "0" },
		"profile":         func(f *container.File) { f.Profile = "production" },
		"hash":            func(f *container.File) { f.Hash = "keccak" },
		"chain":           func(f *container.File) { f.ChainID++ },
		"key fingerprint": func(f *container.File) { f.Fingerprint[0] ^= 1 },
	} {
		a := p.forge("labelled with another "+name, func(*container.File, *spec.Spec, *attack) {})
		f, err := container.Decode(a.file)
		if err != nil {
			panic(err)
		}
		change(f)
		a.file = f.Encode()
		all = append(all, a)
	}
	slices.SortFunc(all, func(a, b attack) int { return strings.Compare(a.name, b.name) })
	return all
}

// present gives out p's proof as one of other's statement.
func (p *finished) present(other *finished) attack {
	mine, err := container.Decode(p.file)
	if err != nil {
		panic(err)
	}
	return other.reproof("the proof of family "+p.family.Name, func([]byte) []byte { return mine.Proof })
}

// shapes change the proof itself.
func (p *finished) shapes(tb testing.TB) []attack {
	var all []attack
	add := func(name string, change func(q *codec.Proof)) {
		all = append(all, p.reproof(name, func(b []byte) []byte {
			q, err := p.format.Decode(b, codec.MaxProofBytes)
			if err != nil {
				tb.Fatal(err)
			}
			change(q)
			return p.format.Encode(nil, q)
		}))
	}
	x := p.format.Ext
	bump := func(e *field.E) { *e = x.Add(*e, x.One()) }
	p0 := field.Elem(x.Base.Modulus())
	add("another commitment of the traces", func(q *codec.Proof) { q.Main[0][0] ^= 1 })
	add("another commitment of the quotient", func(q *codec.Proof) { q.Quotient[0][0] ^= 1 })
	add("another opened value", func(q *codec.Proof) { bump(&q.Instances[0].MainLocal[0]) })
	add("an opened value too few", func(q *codec.Proof) { o := &q.Instances[0]; o.MainLocal = o.MainLocal[1:] })
	add("another bus balance", func(q *codec.Proof) { bump(q.Terminals[0]) })
	add("two bus balances that make up for each other", func(q *codec.Proof) {
		bump(q.Terminals[0])
		*q.Terminals[1] = x.Sub(*q.Terminals[1], x.One())
	})
	add("another height", func(q *codec.Proof) { q.DegreeBits[0]++ })
	add("an element that is not reduced", func(q *codec.Proof) { q.Instances[0].MainLocal[0][0] += p0 })
	add("another nonce", func(q *codec.Proof) { q.FRI.QueryPoW = x.Base.Add(q.FRI.QueryPoW, x.Base.One()) })
	add("a query too few", func(q *codec.Proof) { in := &q.FRI.Inputs[0]; in.Rows = in.Rows[1:] })
	add("a query twice", func(q *codec.Proof) { in := &q.FRI.Inputs[0]; in.Rows = append(in.Rows, in.Rows[0]) })
	add("one query's rows in place of another's", func(q *codec.Proof) { r := q.FRI.Inputs[0].Rows; r[0] = r[1] })
	add("another opened row", func(q *codec.Proof) { r := q.FRI.Inputs[0].Rows[0][0]; r[0] = x.Base.Add(r[0], x.Base.One()) })
	add("another sibling on a path", func(q *codec.Proof) { q.FRI.Inputs[0].Siblings[0][0] ^= 1 })
	add("a path too short", func(q *codec.Proof) { in := &q.FRI.Inputs[0]; in.Siblings = in.Siblings[1:] })
	add("another fold", func(q *codec.Proof) { bump(&q.FRI.Rounds[0].Values[0][0]) })
	add("a fold left out", func(q *codec.Proof) { q.FRI.Rounds, q.FRI.Commits = q.FRI.Rounds[1:], q.FRI.Commits[1:] })
	add("another final polynomial", func(q *codec.Proof) { bump(&q.FRI.FinalPoly[0]) })
	cut := func(n int) func([]byte) []byte { return func(b []byte) []byte { return b[:n] } }
	f, err := container.Decode(p.file)
	if err != nil {
		tb.Fatal(err)
	}
	return append(all,
		p.reproof("no proof at all", cut(0)),
		p.reproof("half of the proof", cut(len(f.Proof)/2)),
		p.reproof("the last byte missing", cut(len(f.Proof)-1)),
		p.reproof("a byte behind the end", func(b []byte) []byte { return append(b, 0) }),
		p.reproof("the proof twice", func(b []byte) []byte { return append(b, b...) }))
}

// judge counts what becomes of an attack, and shows it if show is set.
func (y *tally) judge(t *testing.T, v *family.Verifier, family string, a attack, show bool) {
	t.Helper()
	y.tried++
	err := v.Judge(a.vk, a.spec, a.file)
	var r *engine.Rejection
	switch {
	case err == nil:
		y.accepted++
		t.Errorf("%s: %s: accepted", family, a.name)
	case !errors.As(err, &r):
		t.Errorf("%s: %s: not a rejection: %v", family, a.name, err)
	case show:
		fmt.Printf("  refused  %-26s %s\n", r.Code, a.name)
	}
}

// tally counts attacks.
type tally struct{ tried, accepted int }

// flips is how many single bytes are changed, over all families.
const flips = 20_000

// manipulate tries every attack on the finished proofs of all families.
func manipulate(t *testing.T, scale int, show bool) *tally {
	y := &tally{}
	v := family.NewVerifier(0, withoutWork, fewer)
	families := circuit.Families()
	var all []*finished
	eachFamily(t, func(t *testing.T, f *trial) { all = append(all, finish(t, f)) })
	for i, p := range all {
		if err := v.Judge(p.vk, p.spec, p.file); err != nil {
			t.Fatalf("%s: the honest proof: %v", p.family.Name, err)
		}
		if show {
			fmt.Printf("%s/%s\n  accepted %-26s the honest proof, %d bytes\n", p.family.Name, p.vk.Variant, "", len(p.file))
		}
		attacks := slices.Concat(p.statements(t), p.labels(), p.shapes(t))
		for _, other := range all {
			if other != p {
				attacks = append(attacks, other.present(p))
			}
		}
		for _, a := range attacks {
			y.judge(t, v, p.family.Name, a, show)
		}
		y.mutants(t, v, p, rand.New(rand.NewPCG(uint64(i), 1)), flips/scale/len(families)+1)
		if show {
			fmt.Printf("  refused  %-26s %d changes of a single byte\n", "", flips/scale/len(families)+1)
		}
	}
	return y
}

// mutants changes single bytes of the proof, and as many times its lists and numbers.
func (y *tally) mutants(t *testing.T, v *family.Verifier, p *finished, rng *rand.Rand, n int) {
	for range n {
		y.judge(t, v, p.family.Name, p.reproof("a changed byte", func(b []byte) []byte {
			b[rng.IntN(len(b))] ^= byte(1 + rng.IntN(255))
			return b
		}), false)
	}
	f, err := container.Decode(p.file)
	if err != nil {
		t.Fatal(err)
	}
	q, err := p.format.Decode(f.Proof, codec.MaxProofBytes)
	if err != nil {
		t.Fatal(err)
	}
	s := verifiertest.NewStructure(p.format.Ext.Base, rng, q)
	for _, list := range [][]verifiertest.Mutation{s.Lists, s.Numbers} {
		for range n / 10 {
			undo := list[rng.IntN(len(list))]()
			if b := p.format.Encode(nil, q); !bytes.Equal(b, f.Proof) {
				y.judge(t, v, p.family.Name, p.reproof("a changed list or number", func([]byte) []byte { return b }), false)
			}
			undo()
		}
	}
}

// TestManipulation tries to have finished proofs accepted for what they do not prove.
// `make test-manipulation` shows each attempt and why it failed.
func TestManipulation(t *testing.T) {
	testenv.Long(t)
	y := manipulate(t, gateScale(t), testing.Verbose())
	fmt.Printf("manipulation families=%d tamper=%d tamper_accepted=%d\n", len(circuit.Families()), y.tried, y.accepted)
}
