package fsm

import (
	"crypto/ed25519"
	"testing"
)

// The changed receipts outnumber the slots of validReceipts, so some of them meet the slot of the valid one.
func TestAcceptedReceiptVouchesForNoOther(t *testing.T) {
	private := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	key := private.Public().(ed25519.PublicKey)
	claim := ReceiptClaim{Cluster: "test", Build: "build"}
	signature := SignReceipt(private, NodeID{}, claim).Signature
	if !VerifyReceipt(key, claim, signature) {
		t.Fatal("a valid receipt was refused")
	}
	for name, part := range map[string][]byte{"key": key, "signature": signature[:], "proof": claim.Proof[:]} {
		for bit := range 8 * len(part) {
			part[bit/8] ^= 1 << (bit % 8)
			for range 2 {
				if VerifyReceipt(key, claim, signature) {
					t.Fatalf("a receipt was accepted although bit %d of its %s was changed", bit, name)
				}
			}
			part[bit/8] ^= 1 << (bit % 8)
		}
	}
	if !VerifyReceipt(key, claim, signature) {
		t.Error("a valid receipt was refused the second time")
	}
}
