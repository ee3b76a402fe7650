package fsm

import (
	"bytes"
	"encoding/hex"

	"github.com/zeebo/blake3"
)

// JobID identifies a job. It is the digest of the job's spec, the canonical description of what to prove.
type JobID [32]byte

// Digest is a BLAKE3-256 digest of bytes that are kept elsewhere.
type Digest [32]byte

// NodeID identifies a member of the cluster, which is a node or a user. It is the digest of the member's first public
// key.
type NodeID [32]byte

// ValidatorID identifies a validator of the built-in blockchain (see Validator). It is not the NodeID of a member with
// RoleValidator, a role that despite its name covers any submitter of jobs.
type ValidatorID [32]byte

func (id JobID) String() string       { return hex.EncodeToString(id[:]) }
func (d Digest) String() string       { return hex.EncodeToString(d[:]) }
func (id NodeID) String() string      { return hex.EncodeToString(id[:]) }
func (id ValidatorID) String() string { return hex.EncodeToString(id[:]) }

// JobIDOf returns the ID of the job that has the given canonical spec.
func JobIDOf(spec []byte) JobID { return blake3.Sum256(spec) }

// NodeIDOf returns the ID of the member whose first public key is spki, a DER-encoded SubjectPublicKeyInfo.
func NodeIDOf(spki []byte) NodeID { return blake3.Sum256(spki) }

func compareNodeIDs(a, b NodeID) int { return bytes.Compare(a[:], b[:]) }

// Role determines what a member of the cluster may do.
type Role uint8

// The roles.
const (
	RoleVoter     Role = iota + 1 // a node that takes part in Raft, and stores and verifies proofs
	RoleWorker                    // a node that makes proofs
	RoleValidator                 // a user or program that submits jobs for a tenant
	RoleOperator                  // a user who administers the cluster
	RoleAuditor                   // a user with read access
)

func (r Role) String() string {
	switch r {
	case RoleVoter:
		return "voter"
	case RoleWorker:
		return "worker"
	case RoleValidator:
		return "validator"
	case RoleOperator:
		return "operator"
	case RoleAuditor:
		return "auditor"
	}
	return "unknown"
}

// DigestOf returns the BLAKE3 digest of an artifact or a key.
func DigestOf(b []byte) Digest { return blake3.Sum256(b) }
