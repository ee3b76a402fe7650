package api

import rppv1 "rpp-node/cluster/api/proto/rpp/v1"

func checkRegisterValidator(r *rppv1.RegisterValidatorRequest) error {
	return firstError(
		checkDigest("public_key", r.PublicKey),
		checkDigest("vrf_root", r.VrfRoot),
		checkText("revoke_reason", r.RevokeReason, textBytesMax),
	)
}

func checkSpendLeaf(r *rppv1.SpendLeafRequest) error { return checkDigest("public_key", r.PublicKey) }
