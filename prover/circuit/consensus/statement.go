package consensus

import (
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// The functions of this file compute natively what the circuit proves. They share the
// hash functions with it and nothing else: no table, no trace.

// SignaturesDigest is the digest of the digests of signatures, in the order of the set.
func SignaturesDigest(signatures []gadget.Digest) gadget.Digest {
	return gadget.Hash(tables.Signatures, concat(signatures))
}

// OutputsDigest is the digest of VRF outputs, in the order of the set.
func OutputsDigest(outputs []gadget.Digest) gadget.Digest {
	return gadget.Hash(tables.Outputs, concat(outputs))
}

// WitnessesDigest is the digest of witness commitments.
func WitnessesDigest(commitments []gadget.Digest) gadget.Digest {
	return gadget.Hash(tables.Commitments, concat(commitments))
}

// ReputationDigest is the digest of reputation roots.
func ReputationDigest(roots []gadget.Digest) gadget.Digest {
	return gadget.Hash(tables.Reputation, concat(roots))
}

func concat(digests []gadget.Digest) []field.Elem {
	out := make([]field.Elem, 0, len(digests)*gadget.DigestLen)
	for _, d := range digests {
		out = append(out, d[:]...)
	}
	return out
}

// Statement is the public values that w proves.
func Statement(v Variant, w *Witness) (Publics, error) {
	if err := w.Check(v); err != nil {
		return Publics{}, err
	}
	return StatementOfChecked(w), nil
}

// StatementOfChecked is Statement of a witness that passes Check, as one does that a decoder or
// a sampler has given: its signatures are not verified once more.
func StatementOfChecked(w *Witness) Publics {
	p := Publics{
		Vote:       w.Vote,
		Randomness: w.Randomness,
		Set:        validator.SetDigest(w.Set),
		Witnesses:  WitnessesDigest(w.Witnesses),
		Reputation: ReputationDigest(w.Reputation),
	}
	p.Total, p.Support, _ = w.power()
	message, input := w.Vote.Message(), vrf.Input(w.Randomness, w.Vote.Slot, w.Vote.Round)
	var signatures, outputs []gadget.Digest
	for i := range w.Ballots {
		b := &w.Ballots[i]
		p.Voters.add(int(b.Validator))
		signatures = append(signatures, b.Signature.Digest(w.Set[b.Validator].Key, message))
		outputs = append(outputs, vrf.Output(b.VRF.Secret, input))
	}
	p.Signatures, p.Outputs = SignaturesDigest(signatures), OutputsDigest(outputs)
	return p
}
