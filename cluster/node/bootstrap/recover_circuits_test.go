package bootstrap

import (
	"bytes"
	"path/filepath"
	"testing"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/identity/identitytest"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
)

func init() { identitytest.SealCheaply() }

// A recovery keeps the circuits whose blobs are in the backup, and takes the chain from the job of a family.
func TestRecoverKeepsCircuits(t *testing.T) {
	t.Parallel()
	r := recovery(t, filepath.Join(t.TempDir(), "a"), identity.OS)
	old, err := backup.Decode(r.Backup.Restorable(), fsm.Records{})
	if err != nil {
		t.Fatal(err)
	}
	s := old.State
	circuit := func(name string) *fsm.PutCircuit {
		return &fsm.PutCircuit{Tenant: "acme", Name: name, CircuitBlobs: fsm.CircuitBlobs{Fingerprint: fsm.DigestOf([]byte(name)), BodyBytes: uint64(len(name))}}
	}
	job := &fsm.SubmitJob{Tenant: "acme", IdempotencyKey: "registered"}
	job.Family, job.Fingerprint = spec.Registered, circuit("kept").Fingerprint
	job.Spec = (&spec.Spec{
		Family: spec.Registered, Variant: spec.Registered, Profile: spec.Registered, Hash: "keccak", Field: "babybear", Tenant: "acme", LogHeights: []int{3},
	}).Encode()
	var commands []fsm.Command
	for _, v := range s.Voters() {
		commands = append(commands, &fsm.AnnounceVersion{NodeID: v, CommandVersion: fsm.CircuitsVersion})
	}
	for _, c := range append(commands, &fsm.Finalise{Version: fsm.CircuitsVersion},
		&fsm.SetCircuitPolicy{CircuitPolicy: fsm.CircuitPolicy{Enabled: true}}, circuit("kept"), circuit("missing"), job) {
		if err := fsm.Apply(s, s.AppliedIndex()+1, c).Err; err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	var state bytes.Buffer
	if _, err := s.Snapshot().WriteTo(&state); err != nil {
		t.Fatal(err)
	}
	file := bytes.NewBuffer(raft.NewBackup(old.Position, state.Bytes()).Bytes)
	w, err := backup.NewWriter(file)
	if err != nil || w.Add([]byte("kept")) != nil || w.Close() != nil {
		t.Fatalf("writing the backup: %v", err)
	}
	if r.Backup, err = backup.Open(file); err != nil {
		t.Fatal(err)
	}

	got, err := Recover(r)
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Circuits) != 1 || got.Circuits[0].Name != "missing" || got.Proofs != 0 || got.ChainID != 7 {
		t.Errorf("lost circuits %+v, %d proofs, chain %d", got.Circuits, got.Proofs, got.ChainID)
	}
}
