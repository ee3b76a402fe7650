package proving

import (
	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/family"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/spec"
)

// Prepared is a witness that has been read.
type Prepared struct {
	Variant *circuit.Variant
	Witness circuit.Witness
}

func (p *Prepared) inner() *family.Prepared { return (*family.Prepared)(p) }

func promised(p *family.Prepared, err error) (*Prepared, error) { return (*Prepared)(p), err }

// Prepare reads a witness of a family, in either form, and finds the variant that it is
// for, in its newest version. A witness that cannot be read, or that suits only a superseded version, is an
// InvalidWitness; an unknown family wraps circuit.ErrUnknown.
func Prepare(familyName string, witness []byte) (*Prepared, error) {
	return promised(family.Prepare(nil, familyName, witness, nil))
}

// PrepareOn is Prepare, which runs its parallel work on a device and not on all CPU cores.
func PrepareOn(dev device.Device, familyName string, witness []byte) (*Prepared, error) {
	if dev == nil {
		dev = new(device.CPU)
	}
	return promised(family.Prepare(dev.For, familyName, witness, nil))
}

// PrepareWithin is Prepare for those who may not use every version: a cluster some of whose
// members can't check the newest yet. It never takes an older version instead.
// If allowed is nil, every version is allowed.
func PrepareWithin(familyName string, witness []byte, allowed func(*circuit.Variant) bool) (*Prepared, error) {
	return promised(family.Prepare(nil, familyName, witness, allowed))
}

// For is p for the version that a key is for.
func (p *Prepared) For(vk *key.Verifying) (*Prepared, error) { return promised(p.inner().For(vk)) }

// Publics are the public values that a proof of the witness has, by table. The witness is
// expanded for them, not checked.
func (p *Prepared) Publics() ([][]field.Elem, error) { return p.inner().Publics() }

// Spec is the request to prove the witness under a key, on a chain, and the witness in the
// form that the spec's digest is of.
func (p *Prepared) Spec(vk *key.Verifying, chainID uint64) (*spec.Spec, []byte, error) {
	return p.inner().Spec(vk, chainID)
}

// CheckSpec refuses a spec that its own key contradicts.
func CheckSpec(vk *key.Verifying, s *spec.Spec) error { return family.CheckSpec(vk, s) }
