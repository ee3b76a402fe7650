package api

import (
	"math"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// This file validates the requests of JobService. The general checks are in check.go. A job proves either a built-in
// circuit, which the request names by its family, or a user's registered circuit, which it names by its fingerprint.

// The proof profiles (sets of STARK parameters) and the hashes that a request may name. Empty selects the default.
var (
	profiles = []string{"", "production", "production-fast", "fast", "bench"}
	hashes   = []string{"", "poseidon2", "keccak"}
)

func (s *Server) checkSubmit(r *rppv1.SubmitRequest) error {
	return firstError(
		s.checkFamilyOrCircuit(r),
		checkWitness(r),
		checkSchedulingFields(r),
		checkOneOf("profile", r.Profile, profiles...),
		checkOneOf("hash", r.Hash, hashes...),
		checkText("idempotency_key", r.IdempotencyKey, IdempotencyKeyBytesMax),
		checkTenant("tenant", r.Tenant),
	)
}

func checkSchedulingFields(r *rppv1.SubmitRequest) error {
	switch {
	case r.DeadlineInMs < 0 || r.DeadlineInMs > DeadlineMax.Milliseconds():
		return badField("deadline_in_ms", "%d is not between 0 and %d; it is a duration, not a point in time", r.DeadlineInMs, DeadlineMax.Milliseconds())
	case r.Priority < -PriorityMax || r.Priority > PriorityMax:
		return badField("priority", "%d is not between %d and %d", r.Priority, -PriorityMax, PriorityMax)
	case r.MaxWorkers > math.MaxUint8:
		return badField("max_workers", "%d is above %d; use 0 for no limit", r.MaxWorkers, math.MaxUint8)
	}
	return nil
}

// checkTraceFiles checks a request that has the statement and the traces as files.
func checkTraceFiles(r *rppv1.SubmitRequest) error {
	switch n := len(r.Statement) + len(r.Traces); {
	case len(r.CircuitFingerprint) == 0:
		return badField("circuit_fingerprint", "is empty, but only a job of a registered circuit has traces")
	case len(r.Witness) != 0 || len(r.WitnessDigest) != 0:
		return badField("traces", "cannot be combined with witness or witness_digest")
	case len(r.Seed) != 0 && len(r.Seed) != seedBytes:
		return badField("seed", "has %d bytes, but must have %d", len(r.Seed), seedBytes)
	case n > WitnessBytesMax:
		return fault.New(fault.CodeTooBig, "statement, traces: have %d bytes together, but the limit is %d", n, WitnessBytesMax)
	}
	return checkBytes("statement", r.Statement, StatementBytesMax)
}

// checkWitness requires exactly one of three forms of input:
//
//	Witness                      an encoded witness
//	Statement, Traces, [Seed]    files from which the witness is built; Seed is for the zero-knowledge masks
//	Statement, WitnessDigest     an attached job, whose submitter keeps the witness and sends it to a worker later
//
// The last two forms need a registered circuit.
func checkWitness(r *rppv1.SubmitRequest) error {
	switch {
	case len(r.Traces) != 0:
		return checkTraceFiles(r)
	case len(r.Seed) != 0 && len(r.Witness) == 0 && len(r.WitnessDigest) == 0:
		return badField("traces", "is empty")
	case len(r.Seed) != 0:
		return badField("seed", "needs the field traces, because a witness contains its own seed")
	case len(r.WitnessDigest) == 0 && len(r.Statement) == 0:
		return checkBytes("witness", r.Witness, WitnessBytesMax)
	case len(r.CircuitFingerprint) == 0:
		return badField("circuit_fingerprint", "is empty, but only a job of a registered circuit can be attached")
	case len(r.Witness) != 0:
		return badField("witness", "must be empty, because the caller of an attached job keeps the witness")
	}
	return firstError(checkDigest("witness_digest", r.WitnessDigest), checkBytes("statement", r.Statement, StatementBytesMax))
}

// checkFamilyOrCircuit requires either a family or a registered circuit.
func (s *Server) checkFamilyOrCircuit(r *rppv1.SubmitRequest) error {
	switch {
	case len(r.CircuitFingerprint) == 0:
		return s.checkFamily("family", r.Family)
	case r.Family != "" || r.Profile != "" || r.Hash != "":
		return badField("circuit_fingerprint", "family, profile and hash must be empty, because the circuit's definition has its own parameters")
	case len(r.Follows) != 0: // Follows names the previous job of a bundle, a sequence of jobs that continue each other.
		return badField("follows", "a job of a registered circuit cannot be part of a bundle")
	}
	return checkDigest("circuit_fingerprint", r.CircuitFingerprint)
}

// checkIDOrKey requires that a request name a job by either its ID or its idempotency key, but not by both.
func checkIDOrKey(id []byte, key, tenant string) error {
	switch {
	case len(id) == 0 && key == "":
		return badField("id", "neither id nor idempotency_key is given")
	case len(id) != 0 && key != "":
		return badField("id", "both id and idempotency_key are given")
	case key != "":
		return firstError(checkText("idempotency_key", key, IdempotencyKeyBytesMax), checkTenant("tenant", tenant))
	}
	return firstError(checkDigest("id", id), checkTenant("tenant", tenant))
}

func checkGet(r *rppv1.GetRequest) error { return checkIDOrKey(r.Id, r.IdempotencyKey, r.Tenant) }

func checkCancel(r *rppv1.CancelRequest) error { return checkIDOrKey(r.Id, r.IdempotencyKey, r.Tenant) }

func checkWatch(r *rppv1.WatchRequest) error { return checkDigest("id", r.Id) }

func checkFetchProof(r *rppv1.FetchProofRequest) error {
	switch {
	case len(r.ConfirmedIds) == 0:
		return checkDigest("id", r.Id)
	case len(r.Id) > 0:
		return fault.New(fault.CodeField, "confirmed_ids: cannot be combined with id")
	}
	return checkEach("confirmed_ids", r.ConfirmedIds, BundleCountMax, checkDigest)
}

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
	return firstError(
		checkListing(r.Tenant, r.State, r.Limit),
		optional(s.checkFamilyOfJobs)("family", r.Family),
		checkOptionalDigest("circuit_fingerprint", r.CircuitFingerprint),
		checkText("page", r.Page, pageTokenBytesMax),
		checkText("search", r.Search, textBytesMax),
		checkPeriod(r.SinceMs, r.UntilMs),
		optional(checkName)("worker", r.Worker),
		checkSorting(r),
	)
}

func checkSorting(r *rppv1.ListRequest) error {
	if r.SortBy != "" && r.Worker != "" {
		return badField("sort_by", "cannot be combined with worker")
	}
	return checkOneOf("sort_by", r.SortBy, "", "accepted", "duration", "state", "circuit", "tenant")
}

func checkGetActivity(r *rppv1.GetActivityRequest) error {
	if most := activityWindowMax.Milliseconds(); r.WindowMs != 0 && (r.WindowMs < 1000 || r.WindowMs > most) {
		return badField("window_ms", "%d is not between 1000 and %d", r.WindowMs, most)
	}
	if r.UntilMs < 0 {
		return badField("until_ms", "is negative")
	}
	return firstError(
		checkEach("devices", r.Devices, activityDeviceCountMax, checkDeviceID),
		checkTenant("tenant", r.Tenant),
	)
}

func checkVerify(r *rppv1.VerifyRequest) error {
	if err := checkBytes("proof_file", r.ProofFile, ProofBytesMax); err != nil {
		return err
	}
	size := len(r.ProofFile)
	for _, file := range r.Items {
		size += len(file)
	}
	if len(r.Items) > ItemsFilesMax || size > ProofBytesMax {
		err := fault.New(fault.CodeTooBig, "items: %d files and the aggregate have %d bytes, but the limits are %d files and %d bytes", len(r.Items), size, ItemsFilesMax, ProofBytesMax)
		err.Remedy = "check the items on your own machine, with 'rpp-node verify --items'"
		return err
	}
	return nil
}
