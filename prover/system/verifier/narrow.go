//width:31

package verifier

import (
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
)

// Verify decides whether p proves st. The proof comes from a decoder or from the prover:
// every field element in it is reduced. An extension of degree 8 needs VerifyBytes.
func Verify(s *system.System, st *Statement, p *codec.Proof) error {
	if err := checkArguments(s, st, p); err != nil {
		return err
	}
	if s.Ext.Wide() {
		return field.ErrElementType
	}
	return reject(newVerification(s, st, p, &fri.Verifier{}).run())
}
