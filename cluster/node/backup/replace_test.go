package backup

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

func TestBackupKeepsTheProofsThatARecoveryOrRestoreDiscarded(t *testing.T) {
	proofs := randomBlobs(10, 20)
	early, full := newSampleOfProofs(t, proofs[:1]), newSampleOfProofs(t, proofs)
	open := func(s *sample) *File {
		f, err := Open(bytes.NewReader(s.file))
		must(t, err)
		return f
	}
	apply := func(s *fsm.State, c fsm.Command) {
		c.CommandHeader().NowMS = s.NowMS()
		if err := fsm.Apply(s, s.AppliedIndex()+1, c).Err; err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	recoverAfter := func(wait time.Duration) func(*fsm.State) {
		return func(s *fsm.State) {
			options := fsm.RecoveryOptions{Voter: fsm.NodeID{9}, HasProof: func(fsm.Digest) bool { return true }}
			options.NowMS = s.NowMS() + wait.Milliseconds()
			if _, err := s.Recover(options); err != nil {
				t.Fatal(err)
			}
		}
	}
	restore := func(s *fsm.State) {
		call := &fsm.Call{Header: fsm.Header{NowMS: s.NowMS()}, Note: fsm.NewAuditNote("cluster.restore", "digest"), Final: true}
		s.RecordRestore(call, s.AppliedIndex())
	}
	deleteFirst := func(s *fsm.State) {
		apply(s, &fsm.DeleteJobs{Tenant: "acme", Jobs: []fsm.JobID{fsm.JobIDOf(make([]byte, fsm.MaxSpecBytes))}})
	}
	finalise := func(s *fsm.State) {
		apply(s, &fsm.AnnounceVersion{NodeID: s.Voters()[0], CommandVersion: fsm.CommandVersion})
		apply(s, &fsm.Finalise{Version: fsm.CommandVersion})
	}
	type steps []func(*fsm.State)
	for name, c := range map[string]struct {
		from    *sample
		steps   steps
		refused bool
	}{
		"a recovery from an earlier backup": {early, steps{recoverAfter(time.Minute)}, true},
		"a restore of an earlier backup":    {early, steps{restore}, true},
		"a recovery from the same backup":   {full, steps{recoverAfter(time.Minute)}, false},
		"the end of the retention":          {early, steps{recoverAfter(fsm.MaxRetention)}, false},
		"a deletion":                        {full, steps{finalise, deleteFirst}, false},
		"a deletion after a restore":        {full, steps{finalise, restore, deleteFirst}, false},
	} {
		s := stateOf(t, open(c.from))
		for _, step := range c.steps {
			step(s)
		}
		// The sample has no root, so only its voter identifies the cluster.
		before := stateOf(t, open(full))
		fsm.SetVoters(s, s.AppliedIndex()+1, before.Voters())
		d := draftOf(t, s, raft.AllFiles)
		if why := d.WhyNotReplace(open(full)); (why != "") != c.refused || c.refused && !strings.Contains(why, "unfetched") {
			t.Errorf("after %s, the reason to keep the old backup is %q", name, why)
		}
	}
}
