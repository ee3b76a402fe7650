package api

import (
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// This file validates the requests of JoinService and PeerService. The general checks are in check.go.

func checkJoin(r *internalv1.JoinRequest) error {
	if r.Token == "" {
		return badField("token", "is empty")
	}
	return firstError(
		checkText("token", r.Token, tokenBytesMax),
		checkBytes("csr", r.Csr, csrBytesMax),
		optional(checkName)("name", r.Name),
		optional(checkAddress)("api_address", r.ApiAddress),
		optional(checkAddress)("gossip_address", r.GossipAddress),
		checkText("version", r.Version, nameBytesMax),
	)
}

func checkRenew(r *internalv1.RenewRequest) error { return checkBytes("csr", r.Csr, csrBytesMax) }

func checkAdmitOperator(r *internalv1.AdmitOperatorRequest) error {
	return checkBytes("csr", r.Csr, csrBytesMax)
}

func checkRenewIssuer(r *internalv1.RenewIssuerRequest) error {
	return checkBytes("csr", r.Csr, csrBytesMax)
}

func checkStoreWitness(r *internalv1.StoreWitnessRequest) error {
	return firstError(
		checkBytes("witness", r.Witness, WitnessBytesMax),
		checkDigest("digest", r.Digest),
		checkDigest("job", r.Job),
		checkTenant("tenant", r.Tenant),
	)
}

func checkStoreCircuit(r *internalv1.StoreCircuitRequest) error {
	return firstError(
		checkBytes("body", r.Body, DefinitionBytesMax-len(r.Values)), // The limit is for body and values together.
		checkDigest("fingerprint", r.Fingerprint),
		checkDigest("values_digest", r.ValuesDigest),
		checkTenant("tenant", r.Tenant),
	)
}

func checkReceipt(r *internalv1.ReceiptRequest) error {
	return firstError(
		checkDigest("job", r.Job),
		checkBytes("proof_file", r.ProofFile, peerProofBytesMax),
		checkDigest("proof_digest", r.ProofDigest),
	)
}

// checkChunk checks a request for one chunk of a stored file. It may name a job and its lease (see checkFence).
func checkChunk(r *internalv1.ChunkRequest) error {
	if r.Index > chunkIndexMax {
		return badField("index", "%d is more than the maximum of %d", r.Index, chunkIndexMax)
	}
	if (len(r.Job) != 0) != (r.Fence != nil) {
		return badField("fence", "job and fence must be given together")
	}
	if len(r.Job) != 0 {
		if err := firstError(checkDigest("job", r.Job), checkFence("fence", r.Fence)); err != nil {
			return err
		}
	}
	return checkDigest("digest", r.Digest)
}

func checkNoteFetched(r *internalv1.NoteFetchedRequest) error {
	if len(r.Tenants) != len(r.Jobs) {
		return badField("tenants", "must name one tenant for each job")
	}
	for _, id := range r.Jobs {
		if err := checkDigest("jobs", id); err != nil {
			return err
		}
	}
	return nil
}

// keptFilesMax limits the digests of one KeepFiles call.
const keptFilesMax = 1024

func checkKeepFiles(r *internalv1.KeepFilesRequest) error {
	return checkEach("digests", r.Digests, keptFilesMax, checkDigest)
}

// checkGossipKey checks one step in the rotation of the key that encrypts the gossip between nodes.
func checkGossipKey(r *internalv1.GossipKeyRequest) error {
	if r.Version == 0 {
		return badField("version", "is 0")
	}
	if len(r.Key) != gossipKeyBytes {
		return badField("key", "has %d bytes, but must have %d", len(r.Key), gossipKeyBytes)
	}
	return checkOneOf("step", r.Step, "install", "use", "remove")
}

// settingsMax bounds the cluster settings in a report.
const settingsMax = 256

// checkReport checks the report in which a node describes its keys, health and settings to the leader.
func checkReport(r *internalv1.ReportRequest) error {
	return firstError(
		checkEach("keys", r.Keys, reportKeysMax, checkDigest),
		checkText("version", r.Version, nameBytesMax),
		checkOneOf("health", r.Health, "", "healthy", "degraded", "unhealthy"),
		checkEach("reasons", r.Reasons, reasonCountMax, checkReason),
		checkEach("findings", r.Findings, reasonCountMax, checkFinding),
		optional(checkAddress)("api_address", r.ApiAddress),
		optional(checkAddress)("gossip_address", r.GossipAddress),
		checkEach("gossip_keys", r.GossipKeys, gossipKeysMax, checkDigest),
		checkInstance("instance", r.Instance),
		checkInstance("later_instance", r.LaterInstance),
		checkCount("settings.values", len(r.Settings.GetValues()), settingsMax),
		checkCount("settings.unproposed", len(r.Settings.GetUnproposed()), settingsMax),
		checkEach("settings.omitted", r.Settings.GetOmitted(), settingsMax, checkName),
		checkCount("status", len(r.Status), statusBytesMax),
	)
}

// checkFinding checks a problem that a node's health check has found. It allows causes and levels that this release
// does not know, because a later release may send them.
func checkFinding(field string, f *rppv1.HealthFinding) error {
	return firstError(
		checkText(field+".level", f.GetLevel(), nameBytesMax),
		checkText(field+".cause", f.GetCause(), nameBytesMax),
		checkText(field+".subject", f.GetSubject(), nameBytesMax),
		checkReason(field+".reason", f.GetReason()),
		checkReason(field+".remedy", f.GetRemedy()),
	)
}

// statusBytesMax bounds a worker's description of itself.
const statusBytesMax = 16 << 10

// checkInstance checks the ID of one run of a node's process. It may be empty, so that a node without one
// learns why it is refused.
func checkInstance(field string, b []byte) error {
	if len(b) != 0 && len(b) != instanceBytes {
		return badField(field, "has %d bytes, but must have %d", len(b), instanceBytes)
	}
	return nil
}

// instanceBytes is the length of the ID of one run of a node's process.
const instanceBytes = 16

// checkFence checks a fence, which identifies a lease by the leader's Raft term and a sequence number. Neither number
// is 0 in a valid fence.
func checkFence(field string, f *internalv1.Fence) error {
	if f.GetTerm() == 0 || f.GetSequence() == 0 {
		return badField(field, "is (%d, %d)", f.GetTerm(), f.GetSequence())
	}
	return nil
}
