package api

import (
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Profiles and hashes that a client may ask for; empty is the default.
var (
	profiles = []string{"", "production", "production-fast", "fast", "bench"}
	hashes   = []string{"", "poseidon2", "keccak"}
)

func (s *Server) checkSubmit(r *rppv1.SubmitRequest) error {
	return first(
		s.checkSubject(r),
		checkWitness(r),
		checkOneOf("profile", r.Profile, profiles...),
		checkOneOf("hash", r.Hash, hashes...),
		checkText("idempotency_key", r.IdempotencyKey, idempotencyBytesMax),
		checkTenant("tenant", r.Tenant),
	)
}

// checkWitness requires either a witness, or the digest and the statement of an attached job.
func checkWitness(r *rppv1.SubmitRequest) error {
	switch {
	case len(r.WitnessDigest) == 0 && len(r.Statement) == 0:
		return checkBytes("witness", r.Witness, WitnessBytesMax)
	case len(r.CircuitFingerprint) == 0:
		return badField("circuit_fingerprint", "is empty, but only a job of a registered circuit can be attached")
	case len(r.Witness) != 0:
		return badField("witness", "must be empty, because the caller of an attached job keeps the witness")
	}
	return first(checkDigest("witness_digest", r.WitnessDigest), checkBytes("statement", r.Statement, StatementBytesMax))
}

// checkSubject requires either a family or a registered circuit.
func (s *Server) checkSubject(r *rppv1.SubmitRequest) error {
	switch {
	case len(r.CircuitFingerprint) == 0:
		return s.checkFamily("family", r.Family)
	case r.Family != "" || r.Profile != "" || r.Hash != "":
		return badField("circuit_fingerprint", "family, profile and hash must be empty, because the circuit's definition has its own parameters")
	case len(r.Follows) != 0:
		return badField("follows", "a job of a registered circuit cannot be part of a bundle")
	}
	return checkDigest("circuit_fingerprint", r.CircuitFingerprint)
}

// checkEither wants a job by its identifier or by its idempotency key.
func checkEither(id []byte, key, tenant string) error {
	switch {
	case len(id) == 0 && key == "":
		return badField("id", "neither id nor idempotency_key is given")
	case len(id) != 0 && key != "":
		return badField("id", "both id and idempotency_key are given")
	case key != "":
		return first(checkText("idempotency_key", key, idempotencyBytesMax), checkTenant("tenant", tenant))
	}
	return first(checkDigest("id", id), checkTenant("tenant", tenant))
}

func checkGet(r *rppv1.GetRequest) error { return checkEither(r.Id, r.IdempotencyKey, r.Tenant) }

func checkCancel(r *rppv1.CancelRequest) error { return checkEither(r.Id, r.IdempotencyKey, r.Tenant) }

func checkWatch(r *rppv1.WatchRequest) error { return checkDigest("id", r.Id) }

func checkFetchProof(r *rppv1.FetchProofRequest) error { return checkDigest("id", r.Id) }

// checkListing checks the fields that the lists of jobs and of aggregations share.
func checkListing(tenant string, state rppv1.JobState, limit uint32) error {
	if limit > ListCountMax {
		return badField("limit", "%d is more than the maximum of %d", limit, ListCountMax)
	}
	if _, ok := rppv1.JobState_name[int32(state)]; !ok {
		return badField("state", "unknown state %d", state)
	}
	return checkTenant("tenant", tenant)
}

func (s *Server) checkList(r *rppv1.ListRequest) error {
	return first(
		checkListing(r.Tenant, r.State, r.Limit),
		optional(s.checkFamilyOfJobs)("family", r.Family),
		checkOptionalDigest("circuit_fingerprint", r.CircuitFingerprint),
		checkText("page", r.Page, pageBytesMax),
		checkText("search", r.Search, textBytesMax),
	)
}

func checkVerify(r *rppv1.VerifyRequest) error {
	return checkBytes("proof_file", r.ProofFile, ProofBytesMax)
}
