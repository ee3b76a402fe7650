package family

import (
	"fmt"

	"github.com/zeebo/blake3"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
)

// Prepared is a witness that has been read.
type Prepared struct {
	Variant *circuit.Variant
	Witness circuit.Witness
}

// Prepare reads a witness of a family for the newest version of its variant, which is the only version that is proved.
// A witness that cannot be read, or that suits only a superseded version, is an *engine.InvalidWitness. The error for an
// unknown family wraps circuit.ErrUnknown.
func Prepare(family string, witness []byte) (*Prepared, error) {
	return PrepareOn(nil, family, witness)
}

// PrepareWithin is Prepare for a cluster whose members may not all know the newest version yet. It refuses a version that
// is not allowed, and never takes an older version instead.
func PrepareWithin(family string, witness []byte, allowed func(*circuit.Variant) bool) (*Prepared, error) {
	p, err := Prepare(family, witness)
	if err == nil && !allowed(p.Variant) {
		return nil, &engine.InvalidWitness{Err: fmt.Errorf("%w: the witness is for a version of %s/%s that may not be used yet", circuit.ErrUnknown, family, p.Variant.Name)}
	}
	return p, err
}

// PrepareOn is Prepare with a loop for its parallel work. If the loop is nil, the work runs on all CPU cores.
func PrepareOn(loop gadget.Loop, family string, witness []byte) (*Prepared, error) {
	f, err := circuit.ByName(family)
	if err != nil {
		return nil, err
	}
	if len(witness) > circuit.MaxWitnessBytes {
		return nil, &engine.InvalidWitness{Err: fmt.Errorf("witness: %d bytes, but the limit is %d", len(witness), circuit.MaxWitnessBytes)}
	}
	w, err := f.DecodeOn(loop, witness)
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	v, err := f.Variant(w.Variant())
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	taken, err := v.Take(w)
	if err != nil {
		return nil, &engine.InvalidWitness{Err: explainFormer(f, w, err)}
	}
	return &Prepared{Variant: v, Witness: taken}, nil
}

// explainFormer adds to what a witness lacks why the version for which it was written is not used instead.
func explainFormer(f *circuit.Family, w circuit.Witness, lacks error) error {
	for _, former := range f.Versions(w.Variant())[1:] {
		if _, err := former.Take(w); err == nil {
			return fmt.Errorf("%w; %w", lacks, former.CheckProvable())
		}
	}
	return lacks
}

// For is p for the version that a key is for. Every proof and every spec passes through it, so it is the place that
// refuses the key of a superseded version.
func (p *Prepared) For(vk *key.Verifying) (*Prepared, error) {
	if vk.Family != p.Variant.Family || vk.Variant != p.Variant.Name {
		return nil, fmt.Errorf("%w: the witness is for %s/%s, but the key is for %s/%s", engine.ErrKey, p.Variant.Family, p.Variant.Name, vk.Family, vk.Variant)
	}
	v, err := circuit.Find(vk.Family, vk.Variant, vk.Version)
	if err != nil {
		return nil, err
	}
	if err := v.CheckProvable(); err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	if vk.Version == p.Variant.Version {
		return p, nil
	}
	w, err := v.Take(p.Witness)
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	return &Prepared{Variant: v, Witness: w}, nil
}

// Publics are the public values that a proof of the witness has, by table. The witness is
// expanded for them, not checked.
func (p *Prepared) Publics() ([][]field.Elem, error) {
	publics, err := p.Witness.Publics()
	if err != nil {
		return nil, &engine.InvalidWitness{Err: err}
	}
	return publics, nil
}

// Spec is the request to prove the witness under a key, on a chain, and the witness in the
// form that the spec's digest is of.
func (p *Prepared) Spec(vk *key.Verifying, chainID uint64) (*spec.Spec, []byte, error) {
	p, err := p.For(vk)
	if err != nil {
		return nil, nil, err
	}
	publics, err := p.Publics()
	if err != nil {
		return nil, nil, err
	}
	if err := p.Variant.CheckPublics(publics, chainID); err != nil {
		return nil, nil, &engine.InvalidWitness{Err: fmt.Errorf("witness: %w", err)}
	}
	witness := p.Witness.Binary()
	return &spec.Spec{
		Family: vk.Family, Variant: vk.Variant, Profile: vk.Profile.Name, Hash: vk.Hash.String(), Field: vk.Field,
		ChainID: chainID, Fingerprint: vk.Fingerprint(), Publics: publics, Witness: blake3.Sum256(witness),
	}, witness, nil
}

// CheckSpec refuses a spec that its own key contradicts.
func CheckSpec(vk *key.Verifying, s *spec.Spec) error {
	if fp := vk.Fingerprint(); fp != key.Digest(s.Fingerprint) {
		return fmt.Errorf("%w: the spec names key %x, but this key is %s", engine.ErrKey, s.Fingerprint, fp)
	}
	for _, c := range []struct{ what, spec, key string }{
		{"family", s.Family, vk.Family}, {"variant", s.Variant, vk.Variant}, {"profile", s.Profile, vk.Profile.Name},
		{"hash", s.Hash, vk.Hash.String()}, {"field", s.Field, vk.Field},
	} {
		if c.spec != c.key {
			return fmt.Errorf("%w: the spec has %s %q, but the key has %q", engine.ErrSpec, c.what, c.spec, c.key)
		}
	}
	if len(s.Publics) != len(vk.Tables) {
		return fmt.Errorf("%w: the spec has public values for %d tables, but the key has %d tables", engine.ErrSpec, len(s.Publics), len(vk.Tables))
	}
	for i, t := range vk.Tables {
		if len(s.Publics[i]) != t.Publics {
			return fmt.Errorf("%w: table %q: the spec has %d public values, but the key has %d", engine.ErrSpec, t.Name, len(s.Publics[i]), t.Publics)
		}
	}
	return nil
}
