package fsm

import (
	"testing"

	"rpp-node/cluster/fault"
)

func TestSpendLeaf(t *testing.T) {
	l := labOf(3) // the last version that accepts a key twice
	register := func(key string, root byte, epoch uint64) *RegisterValidator {
		return &RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte(key), VRFRoot: d(root), Epoch: epoch}
	}
	spend := func(key string, leaf uint32) *SpendLeaf {
		return &SpendLeaf{ID: ValidatorID{1}, PublicKey: []byte(key), Leaf: leaf}
	}
	l.refuses(t, spend("a", 0), fault.CodeNoEntry)
	l.must(t, register("a", 30, 5))
	l.must(t, spend("a", 0))
	backup := backupOf(t, l)
	l.must(t, spend("a", 7))
	l.refuses(t, spend("a", 7), fault.CodeLeafSpent) // another signer may have a copy of the key
	l.refuses(t, spend("a", 6), fault.CodeLeafSpent)
	l.refuses(t, spend("a", maxLeaf), fault.CodeField)
	l.refuses(t, spend("b", 8), fault.CodeNoEntry)
	l.must(t, register("a", 31, 6)) // the same key again: its leaves stay spent
	l.refuses(t, spend("a", 7), fault.CodeLeafSpent)
	l.must(t, register("b", 32, 7))
	l.must(t, spend("b", 3))

	// A cluster that is restored forgets no leaf.
	if err := backup.MergeForRestore(l.s); err != nil {
		t.Fatal(err)
	}
	restored := &lab{s: backup, index: 1000, nowMS: l.nowMS}
	restored.refuses(t, spend("a", 7), fault.CodeLeafSpent)
	restored.refuses(t, spend("b", 3), fault.CodeLeafSpent)
	restored.must(t, spend("b", 4))
	if err := CheckInvariants(restored.s); err != nil {
		t.Fatal(err)
	}

	// One key has one validator: whoever brings it to another has a copy, and may have signed.
	l.refuses(t, &RegisterValidator{ID: ValidatorID{2}, PublicKey: []byte("b"), VRFRoot: d(33), Epoch: 1}, fault.CodeField)

	l.must(t, &RevokeVRFRoot{ID: ValidatorID{1}, VRFRoot: d(32), Reason: "leaked"})
	l.refuses(t, spend("b", 9), fault.CodeNoEntry)
}

// A restore keeps what is known of the newest keys, however many the backup has of its own.
func TestLeavesOutliveAFullBackup(t *testing.T) {
	l := newLab()
	register := func(epoch int) *RegisterValidator {
		return &RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte{byte(epoch)}, VRFRoot: d(byte(epoch)), Epoch: uint64(epoch)}
	}
	for epoch := range maxRegistrations {
		l.must(t, register(1+epoch))
	}
	backup := backupOf(t, l)
	newest := maxRegistrations + 1
	l.must(t, register(newest))
	spend := &SpendLeaf{ID: ValidatorID{1}, PublicKey: []byte{byte(newest)}, Leaf: 9}
	l.must(t, spend)
	if err := backup.MergeForRestore(l.s); err != nil {
		t.Fatal(err)
	}
	(&lab{s: backup, index: 1000, nowMS: l.nowMS}).refuses(t, spend, fault.CodeLeafSpent)

	// A recovery knows no leaf that was spent after its backup.
	if _, err := backup.Recover(RecoveryOptions{Header: Header{NowMS: l.nowMS}, Voter: NodeID{99}, HasProof: func(Digest) bool { return true }}); err != nil {
		t.Fatal(err)
	}
	spend.Leaf = 1000
	(&lab{s: backup, index: 2000, nowMS: l.nowMS}).refuses(t, spend, fault.CodeLeafSpent)
}
