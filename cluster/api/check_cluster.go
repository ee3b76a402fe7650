package api

import (
	"io"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/profiling"
	"rpp-node/cluster/network/identity"
)

// This file validates the requests of ClusterService and KeyService. The general checks are in check.go.

// noCheck accepts every request. It is for requests that have no fields for the Server to validate.
func noCheck[T any](*T) error { return nil }

func checkCreateToken(r *rppv1.CreateTokenRequest) error {
	role, err := identity.ParseRole(r.Role)
	if err != nil {
		return badField("role", "%w", err)
	}
	// Validator is the role of a user who submits jobs. Only that role belongs to a tenant.
	if (role == identity.Validator) != (r.Tenant != "") {
		return badField("tenant", "required for a validator, and not allowed for other roles")
	}
	lifetimeMax := TokenLifetimeMax
	if r.Pool != "" || r.Limit != 0 {
		if err := checkPool(r, role); err != nil {
			return err
		}
		lifetimeMax = PoolTokenLifetimeMax
	}
	if r.TtlMs < 0 || r.TtlMs > lifetimeMax.Milliseconds() {
		return badField("ttl_ms", "%d must be between 0 (the default of ten minutes) and %d", r.TtlMs, lifetimeMax.Milliseconds())
	}
	return checkTenant("tenant", r.Tenant)
}

// PoolTokenLifetimeMax is how long the reusable token of a pool of workers can be valid.
const PoolTokenLifetimeMax = 366 * 24 * time.Hour

// checkPool checks a request for a pool token, which is a reusable join token for a limited number of workers. A pool's
// name follows the rules for a tenant's name.
func checkPool(r *rppv1.CreateTokenRequest, role identity.Role) error {
	switch {
	case role != identity.Worker:
		return badField("pool", "only a worker token can have a pool and a limit")
	case identity.CheckTenant(r.Pool) != nil:
		return badField("pool", "%.64q must have 1 to %d characters from a-z, 0-9, '-', '_' and '.'", r.Pool, identity.MaxTenantBytes)
	case r.Limit == 0:
		return badField("limit", "a pool token requires the maximum number of workers in the pool")
	}
	return nil
}

func checkRevokeToken(r *rppv1.RevokeTokenRequest) error { return checkName("id", r.Id) }

func checkDrain(r *rppv1.DrainRequest) error { return checkNode("node", r.Node) }

func checkRemove(r *rppv1.RemoveRequest) error { return checkNode("node", r.Node) }

func checkTransferLeadership(r *rppv1.TransferLeadershipRequest) error {
	return optional(checkNode)("node", r.Node)
}

// checkTakeIssuer checks the certificates for the issuer, which is the cluster's intermediate CA.
func checkTakeIssuer(r *rppv1.TakeIssuerRequest) error {
	if len(r.Chain) == 0 || len(r.Chain) > identity.MaxIssuers {
		return badField("chain", "has %d certificates, but must have 1 to %d", len(r.Chain), identity.MaxIssuers)
	}
	for _, c := range slices.Concat(r.Chain, [][]byte{r.Root}) {
		if err := checkBytes("chain, root", c, csrBytesMax); err != nil {
			return err
		}
	}
	return nil
}

func checkLiftQuarantine(r *rppv1.LiftQuarantineRequest) error {
	return firstError(
		checkOneOf("kind", r.Kind, "spec", "device", "node", "tenant", "witness"),
		checkNameUpTo("subject", r.Subject, subjectBytesMax),
		checkTenant("tenant", r.Tenant),
	)
}

func (s *Server) checkPreload(r *rppv1.PreloadRequest) error {
	return checkEach("families", r.Families, familyCountMax, s.checkFamily)
}

func (s *Server) checkRotate(r *rppv1.RotateRequest) error {
	if ms := r.GetGraceMs(); ms < 0 || ms > KeyGraceMax.Milliseconds() {
		return fault.New(fault.CodeField, "grace_ms: %d is outside the range 0 to %d", ms, KeyGraceMax.Milliseconds())
	}
	return s.checkFamily("family", r.Family)
}

func checkBackupVoter(r *rppv1.BackupVoterRequest) error {
	if len(r.File) == 0 {
		return nil
	}
	return checkDigest("file", r.File)
}

func checkRecordBackup(r *rppv1.RecordBackupRequest) error {
	if r.TakenMs <= 0 {
		return badField("taken_ms", "must be positive")
	}
	return nil
}

// restoreChecker validates the stream of a Restore call. Only the first message states the size and the digest of the
// backup, and the data of all messages must add up to that size.
type restoreChecker struct {
	started        bool   // the first message has arrived
	remainingBytes uint64 // bytes that are still to come
}

func (c *restoreChecker) check(r *rppv1.RestoreRequest) error {
	if !c.started {
		c.started = true
		if r.Size == 0 || r.Size > restoreBytesMax {
			return badField("size", "%d is outside the range 1 to %d", r.Size, restoreBytesMax)
		}
		if err := checkDigest("digest", r.Digest); err != nil {
			return err
		}
		c.remainingBytes = r.Size
	} else if r.Size != 0 || len(r.Digest) != 0 {
		return badField("digest", "digest and size are allowed only in the first message")
	} else if len(r.Data) == 0 {
		return badField("data", "is empty")
	}
	if len(r.Data) > restoreChunkMax {
		return fault.New(fault.CodeTooBig, "data: has %d bytes, but the limit is %d", len(r.Data), restoreChunkMax)
	}
	if uint64(len(r.Data)) > c.remainingBytes {
		return badField("data", "is longer than the declared size")
	}
	c.remainingBytes -= uint64(len(r.Data))
	return nil
}

// end is called when the stream has ended. It returns io.EOF if the backup is complete, and otherwise an error.
func (c *restoreChecker) end() error {
	if !c.started || c.remainingBytes > 0 {
		return badField("data", "%d bytes are missing", c.remainingBytes)
	}
	return io.EOF
}

func checkProfileRequest(r *rppv1.ProfileRequest) error {
	switch {
	case r.Kind == profiling.Heap && r.DurationMs != 0:
		return badField("duration_ms", "must be 0 for a heap profile")
	case r.Kind == profiling.CPU && (r.DurationMs < 1 || r.DurationMs > profiling.MaxDuration.Milliseconds()):
		return badField("duration_ms", "a CPU profile must last from 1 ms to %.0f minutes", profiling.MaxDuration.Minutes())
	}
	return firstError(checkName("target", r.Target), checkOneOf("kind", r.Kind, profiling.CPU, profiling.Heap))
}

func checkSetSetting(r *rppv1.SetSettingRequest) error {
	if r.ToDefault && r.Value != "" {
		return badField("value", "must be empty if to_default is set")
	}
	return firstError(checkText("key", r.Key, nameBytesMax), checkText("value", r.Value, nameBytesMax))
}
