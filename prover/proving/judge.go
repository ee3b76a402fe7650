package proving

import (
	"rpp-node/prover/circuit"
	"rpp-node/prover/family"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/soundness"
)

// MaxSystems bounds the systems that a Verifier keeps, least recently used first to go:
// each family has a few variants, and a node has one chain.
const MaxSystems = family.MaxSystems

// Verifier judges proof files with its method Judge. It keeps the systems that it has made. Safe for concurrent use.
type Verifier = family.Verifier

// NewVerifier returns a verifier that accepts no fewer proven bits than floor.
func NewVerifier(floor float64) *Verifier { return family.NewVerifier(floor) }

// NewVerifierOf returns a verifier that accepts keys with the parameters of own profiles,
// besides those of this release.
func NewVerifierOf(floor float64, own ...soundness.Profile) *Verifier {
	return family.NewVerifier(floor, own...)
}

// Judgement is all that is settled before a proof is looked at. Its method Verify checks a proof.
type Judgement = family.Judgement

// Begin settles what proofs under a key, on a chain, at those heights are judged by: the
// key must be one of this release's (derive.System), the heights the key's, the bits at
// least floor.
func Begin(vk *key.Verifying, chainID uint64, logHeights []int, floor float64) (*Judgement, error) {
	return family.Begin(vk, chainID, logHeights, floor)
}

// CheckMinVersion returns a *Rejection if the key's circuit is superseded and below the minimum.
func CheckMinVersion(vk *key.Verifying, minimum uint32) error {
	return family.CheckMinVersion(vk, minimum)
}

// CheckPublics refuses public values that are no statement of the key's circuit on a chain.
func CheckPublics(v *circuit.Variant, publics [][]field.Elem, chainID uint64) error {
	return family.CheckPublics(v, publics, chainID)
}
