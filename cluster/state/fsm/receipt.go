package fsm

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"sync/atomic"

	"rpp-node/cluster/internal/base/wire"
)

// receiptDomain is a domain separation prefix. It keeps a signature that a node made for another purpose from being a
// valid receipt.
const receiptDomain = "rpp-receipt-1\x00"

// Receipt is a voter's signature of a ReceiptClaim. With it, the voter states that it has stored the proof, and has
// verified the proof against its own record of the job. A job's proof is released to its tenants only with receipts
// from a quorum of voters.
type Receipt struct {
	Voter     NodeID
	Signature [64]byte
	Build     string // the software build that verified the proof
}

func (r *Receipt) serialize(w *wire.Coder) {
	w.Fixed(r.Voter[:], "voter")
	w.Fixed(r.Signature[:], "signature")
	w.Name(&r.Build, maxBuildBytes, "build")
}

// ReceiptClaim is the statement that a receipt signs.
type ReceiptClaim struct {
	Cluster     string
	Job         JobID
	Spec        Digest // of the canonical spec, the encoded description of what the job proves
	Proof       Digest // of the proof file
	Fingerprint Digest // of the verifying key
	Build       string // the software build that verified the proof
}

// ReceiptMessage returns the bytes that are signed: receiptDomain, and then the claim's fields in order. Each string
// field is preceded by its length, as a little-endian uint32.
func ReceiptMessage(c ReceiptClaim) []byte {
	b := []byte(receiptDomain)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(c.Cluster)))
	b = append(b, c.Cluster...)
	b = append(b, c.Job[:]...)
	b = append(b, c.Spec[:]...)
	b = append(b, c.Proof[:]...)
	b = append(b, c.Fingerprint[:]...)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(c.Build)))
	return append(b, c.Build...)
}

// SignReceipt signs a claim with a voter's key, and returns the receipt.
func SignReceipt(key ed25519.PrivateKey, voter NodeID, c ReceiptClaim) Receipt {
	r := Receipt{Voter: voter, Build: c.Build}
	copy(r.Signature[:], ed25519.Sign(key, ReceiptMessage(c)))
	return r
}

// VerifyReceipt reports whether signature is a valid signature of the claim under key.
func VerifyReceipt(key ed25519.PublicKey, c ReceiptClaim, signature [64]byte) bool {
	if len(key) != ed25519.PublicKeySize {
		return false
	}
	message := ReceiptMessage(c)
	digest := sha256.Sum256(slices.Concat(key, signature[:], message))
	slot := &validReceipts[digest[0]]
	if known := slot.Load(); known != nil && *known == digest {
		return true
	}
	if !ed25519.Verify(key, message, signature[:]) {
		return false
	}
	slot.Store(&digest)
	return true
}

// validReceipts has the digests of the keys, signatures and messages that VerifyReceipt has recently accepted, by their
// first byte. A leader checks a receipt when it arrives, and again when it applies the release. The table changes no
// result, so the state machine stays deterministic. SignReceipt adds nothing to it, because a voter that has signed
// wrongly must refuse that receipt as the other voters do.
var validReceipts [256]atomic.Pointer[[sha256.Size]byte]
