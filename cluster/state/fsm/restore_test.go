package fsm

import (
	"bytes"
	"testing"

	"rpp-node/cluster/fault"
)

// backupOf is a state as it comes back from a backup.
func backupOf(t *testing.T, l *lab) *State {
	t.Helper()
	s, err := ReadSnapshot(bytesOf(t, l.s))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Nothing that was stopped after a backup goes on because it is restored.
func TestWhatOutlivesARestore(t *testing.T) {
	l := newLab()
	person := func(i int, name string) *PutMember {
		return &PutMember{NodeID: n(i), Name: name, Role: RoleOperator, PublicKey: nodes[i].spki}
	}
	root := &RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte("public key"), VRFRoot: d(30), Epoch: 5}
	for _, c := range []Command{person(3, "early"), token(), putKey(1), root, submit(0, "a", "k")} {
		l.must(t, c)
	}
	backup := backupOf(t, l)
	for _, c := range []Command{
		person(4, "late"), &RemoveMember{NodeID: n(4)}, &RemoveMember{NodeID: n(3)}, person(5, "stays"),
		&SpendToken{ID: "tk1", SecretHash: d(7), Node: n(5)},
		&RevokeVRFRoot{ID: ValidatorID{1}, VRFRoot: d(30), Reason: "leaked"},
		&RegisterValidator{ID: ValidatorID{2}, PublicKey: []byte("another key"), VRFRoot: d(31), Epoch: 5}, &RevokeVRFRoot{ID: ValidatorID{2}, VRFRoot: d(31)},
		&FreezeFamily{Family: "pruning", Reason: "forged proof"}, &FreezeFamily{Family: "uptime"},
		&QuarantineDevice{Device: "node-1/0", Node: n(1), Reason: "another digest"}, &AuditAnchor{NodeID: n(1), Sequence: 17, Head: d(201)},
		&Keyring{GossipKeyring: GossipKeyring{1, KeyRemoved, []Digest{d(200)}}},
	} {
		l.must(t, c)
	}
	if err := backup.MergeForRestore(l.s); err != nil {
		t.Fatal(err)
	}
	if err := CheckInvariants(backup); err != nil {
		t.Fatal(err)
	}
	restored := &lab{s: backup, index: 1000, nowMS: l.nowMS}
	for name, holds := range map[string]bool{
		"who joined after the backup and was removed": backup.IsRevoked(n(4)),
		"who was removed after it":                    backup.IsRevoked(n(3)),
		"who joined after it is a member":             backup.members[n(5)] != nil,
		"a device stays quarantined":                  backup.DeviceQuarantined("node-1/0", n(1)),
		"an anchor stands":                            backup.members[n(1)].AuditSequence == 17,
		"the keyring is that of the nodes":            backup.Keyring().Version == 1,
		"the job is the backup's":                     backup.jobs[job(0)].IsLive(),
	} {
		if !holds {
			t.Errorf("not so: %s", name)
		}
	}
	restored.refuses(t, &SpendToken{ID: "tk1", SecretHash: d(7), Node: NodeID{9}}, fault.CodeTokenSpent)
	restored.refuses(t, submit(1, "a", "l"), fault.CodeFrozen)
	restored.refuses(t, person(4, "late"), fault.CodeRevoked)
	for id, epoch := range map[ValidatorID]uint64{{1}: 7, {2}: 7} {
		if _, ok := backup.validators[id].ActiveRegistration(epoch); ok {
			t.Errorf("a revoked root of %s serves", id)
		}
	}
	if !bytes.Equal(snapshotOf(t, backup), snapshotOf(t, backupOf(t, restored))) {
		t.Error("it is read as another")
	}
}

// A backup may be of another cluster's life: whose place is taken by another node is out.
func TestRestoreIntoAFreshCluster(t *testing.T) {
	l := newLab()
	l.must(t, &PutMember{NodeID: n(3), Name: "person", Role: RoleOperator, PublicKey: nodes[3].spki})
	backup := backupOf(t, l)
	fresh := &lab{s: New("cluster-1"), index: 1, nowMS: l.nowMS}
	fresh.s.version = CommandVersion
	SetVoters(fresh.s, 1, []NodeID{n(5)})
	first := member(5)
	first.Name = "node-0"
	fresh.must(t, first)
	if err := backup.MergeForRestore(fresh.s); err != nil {
		t.Fatal(err)
	}
	if err := CheckInvariants(backup); err != nil {
		t.Fatal(err)
	}
	if !backup.IsRevoked(n(0)) || backup.IsRevoked(n(1)) || backup.members[n(3)] == nil || backup.members[n(5)] == nil {
		t.Errorf("members %v, removed %v", backup.Members(), backup.Revocations())
	}
}

func TestBackupsThatMayNotBeRestored(t *testing.T) {
	old, l := oldLab(), newLab()
	if err := backupOf(t, l).MergeForRestore(old.s); !fault.Is(err, fault.CodeNotFinalised) {
		t.Errorf("a later version: %v", err)
	}
	if err := backupOf(t, old).MergeForRestore(l.s); err != nil {
		t.Errorf("an earlier version: %v", err)
	}
	ahead := newLab()
	ahead.must(t, told(l.nowMS+year))
	ahead.must(t, told(l.nowMS+year))
	if err := backupOf(t, ahead).MergeForRestore(l.s); !fault.Is(err, fault.CodeBackup) {
		t.Errorf("one from the future: %v", err)
	}
}
