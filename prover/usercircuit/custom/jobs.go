package custom

import (
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/usercircuit/registered"
)

func (c circuit) WitnessPieces(statementFile, tracesFile []byte, seed *Seed) ([][]byte, error) {
	return registered.WitnessPieces(c.s, statementFile, tracesFile, seed)
}

func (c circuit) Prepare(tenant string, witness []byte) (*spec.Spec, registered.Job, error) {
	return registered.Prepare(c.s, tenant, witness)
}

func (c circuit) PrepareAttached(tenant string, statementFile []byte, witnessDigest [32]byte) (*spec.Spec, registered.Job, error) {
	return registered.PrepareAttached(c.s, tenant, statementFile, witnessDigest)
}

func (c circuit) PrepareStored(tenant string, statementFile []byte, witnessDigest [32]byte) (*spec.Spec, registered.Job, error) {
	return registered.PrepareStored(c.s, tenant, statementFile, witnessDigest)
}

func (c circuit) Estimate(statementFile []byte) (registered.Job, error) {
	return registered.Estimate(c.s, statementFile)
}

func (c circuit) Verify(sp *spec.Spec, file []byte) error { return registered.Verify(c.s, sp, file) }
