package api

import rppv1 "rpp-node/cluster/api/proto/rpp/v1"

// This file validates the requests with which a validator of the built-in chain registers its public keys, and marks a
// leaf (a one-time key) of its hash-based signing key as used. The built-in chain is the blockchain whose circuits
// ship with the prover.

func checkRegisterValidator(r *rppv1.RegisterValidatorRequest) error {
	return firstError(
		checkDigest("public_key", r.PublicKey),
		checkDigest("vrf_root", r.VrfRoot),
		checkText("revoke_reason", r.RevokeReason, textBytesMax),
	)
}

func checkSpendLeaf(r *rppv1.SpendLeafRequest) error { return checkDigest("public_key", r.PublicKey) }
