package aggregate

import (
	"fmt"
	"slices"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// admit returns the lift that takes a proof, or says why none does. It does not read f.Proof.
func (s *Set) admit(f *container.File) (*listing, error) {
	refuse := func(format string, a ...any) (*listing, error) {
		return nil, fmt.Errorf("%w: %s", ErrInput, fmt.Sprintf(format, a...))
	}
	want := s.scheme.leafProfile.Name
	switch profile, _ := soundness.ProfileByName(f.Profile); {
	case f.IsRegistered():
		return refuse("it is a proof of a user's circuit, but only the built-in families can be aggregated")
	case f.Hash != merkle.Poseidon2.String():
		return refuse("its Merkle trees use the hash %q; prove it again with the hash %s", f.Hash, merkle.Poseidon2)
	case profile.Development():
		return refuse("it has the development profile %s; prove it again with the profile %s", f.Profile, want)
	case f.Profile != want:
		return refuse("it has the profile %q; prove it again with the profile %s", f.Profile, want)
	case f.ChainID != s.chainID:
		return refuse("it is bound to chain %d, not %d", f.ChainID, s.chainID)
	}
	l := s.liftFor(f.Fingerprint)
	if l != nil && l.Leaf.Family == f.Family && l.Leaf.Variant == f.Variant && f.Field == base.Name() {
		return l, nil
	}
	if vk, err := derive.Named(f.Family, f.Variant, f.Profile, f.Hash, f.Fingerprint, device.NewCPU(1)); err == nil {
		if v, err := circuit.Find(vk.Family, vk.Variant, vk.Version); err == nil && v.Superseded() {
			return refuse("%s/%s has the superseded circuit version %d, in which %s; prove it again with the newest version", v.Family, v.Name, v.Version, v.Weakness)
		}
	}
	return refuse("this software version has no key %x for %q over %q; prove it again with this software version", f.Fingerprint, f.Family+"/"+f.Variant, f.Field)
}

// leafRecord returns the lift that takes a proof, and the record that the lift states. It does not
// read f.Proof.
func (s *Set) leafRecord(f *container.File, loose bool) (*listing, Record, error) {
	l, err := s.admit(f)
	if err != nil {
		return nil, Record{}, err
	}
	v, err := l.Leaf.find()
	if err != nil {
		return nil, Record{}, err
	}
	if err := family.CheckPublics(v, f.Publics, s.chainID); err != nil {
		return nil, Record{}, err
	}
	i := slices.Index(ChainFamilies(), v.Family)
	linked := i >= 0 && !loose
	r := Record{Set: s.Root(), Count: 1, Items: itemDigest(f.Fingerprint, linked, f.Publics)}
	if !linked {
		return l, r, bundle.Alone(bundle.Of(f))
	}
	r.Chains[i].Count = 1
	r.Chains[i].Start, r.Chains[i].End, err = circuit.Boundaries(v.Family, v.Name, f.Publics)
	return l, r, err
}

// VerifyLeaf checks that a lift takes a proof, and that the proof is valid.
func (s *Set) VerifyLeaf(f *container.File) error {
	if err := required.NonNil("proof file", f); err != nil {
		return err
	}
	l, _, err := s.leafRecord(f, false)
	if err == nil {
		_, err = s.verifiedLeaf(l, f)
	}
	return err
}

// verifiedLeaf verifies a proof that the lift has admitted, and returns it decoded.
func (s *Set) verifiedLeaf(l *listing, f *container.File) (*codec.Proof, error) {
	k, err := s.scheme.leafKey(l)
	if err != nil {
		return nil, err
	}
	if !slices.Equal(f.LogHeights, k.heights) {
		return nil, fmt.Errorf("%w: its tables have the log heights %v, but its key allows %v", ErrInput, f.LogHeights, k.heights)
	}
	sys := *k.system
	sys.Seed = s.seed(l.Leaf)
	if err := verifier.VerifyBytes(&sys, &verifier.Statement{LogHeights: k.heights, Publics: f.Publics}, f.Proof, codec.MaxProofBytes); err != nil {
		return nil, err
	}
	return sys.Codec().Decode(f.Proof, codec.MaxProofBytes)
}
