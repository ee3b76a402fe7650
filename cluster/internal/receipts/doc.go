// Package receipts collects and signs the receipts that a proof needs before it is released. A
// voter signs a receipt only after it has verified the proof and its disk has synced the proof.
// Package release has the rules; this package connects them to the store and to the other voters.
//
// The virtual-time tests run it with a stand-in for the verifier.
package receipts
