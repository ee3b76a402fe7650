package backup

import (
	"context"
	"errors"
	"io"
	"log/slog"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/commit"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// replayAttempts limits how often the log of a running voter is read again after it has changed.
const replayAttempts = 3

// Stale describes a backup of one voter's copy of the state. It lacks whatever the other voters have committed after
// the position.
type Stale struct {
	Voter string
	raft.Position
	Unfinished []*fsm.Job // shared with the state; their witnesses are in no backup
}

// VoterState is the state that results from the whole log of one voter.
type VoterState struct {
	*fsm.State
	end raft.Position
}

// Replay computes a voter's state from its log. It includes the entries that the voter does not know to be committed,
// because the leader may have acknowledged them. roots are the voter's root keys, which the state otherwise gets only
// from a leader.
func Replay(cluster string, roots []fsm.RootKey, log raft.Storage) (v *VoterState, err error) {
	for range replayAttempts {
		if v, err = replayOnce(cluster, log); !errors.Is(err, raft.ErrLogChanged) {
			break
		}
	}
	switch {
	case errors.Is(err, raft.ErrLogChanged):
		return nil, fault.New(fault.CodeOverload, "%w", err)
	case err != nil:
		return nil, err
	case v.AppliedIndex() == 0:
		refusal := fault.New(fault.CodeLogLost, "the voter's Raft log is empty")
		refusal.Remedy = useAnotherVoter
		return nil, refusal
	}
	// A state that is too old to record its roots refuses the command, and stays as it is.
	fsm.Apply(v.State, v.AppliedIndex(), &fsm.RecordRoots{Header: fsm.Header{NowMS: v.NowMS()}, Roots: roots})
	return v, nil
}

const useAnotherVoter = "take the backup from another voter, or use an earlier backup"

func replayOnce(cluster string, log raft.Storage) (*VoterState, error) {
	machine := fsm.NewMachine(cluster, func(error) {}) // ReplayToEnd returns the error.
	end, err := raft.ReplayToEnd(log, commit.Machine{Machine: machine, Logger: slog.New(slog.DiscardHandler)})
	v := &VoterState{end: end}
	machine.View(func(s *fsm.State) { v.State = s }) // Nothing else uses the machine.
	return v, err
}

// Files returns the digests of the proofs and the circuits' files that a backup of the state may contain.
func (v *VoterState) Files() map[fsm.Digest]bool {
	files := map[fsm.Digest]bool{}
	v.References(func(kind fsm.ArtifactKind, d fsm.Digest) {
		if kind == fsm.ProofArtifact || kind == fsm.CircuitArtifact {
			files[d] = true
		}
	})
	return files
}

// Draft begins a backup of the state. The draft has no source of the other files.
func (v *VoterState) Draft(voter string, allProofs bool) (*Draft, error) {
	size, err := v.Snapshot().WriteTo(io.Discard)
	if err != nil {
		return nil, err
	}
	return staleDraft(voter, raft.BackupHeader{Position: v.end, StateBytes: size}, v.State, allProofs), nil
}

func staleDraft(voter string, header raft.BackupHeader, s *fsm.State, allProofs bool) *Draft {
	d := &Draft{header: header, Stale: &Stale{Voter: voter, Position: header.Position, Unfinished: s.SharedLiveJobs()}}
	d.plan(s, contentsOf(allProofs))
	return d
}

// BeginStale is like Begin, but needs no leader, because it downloads one running voter's own copy of the state. If
// voter is empty, the first voter that answers is used.
func (c Client) BeginStale(ctx context.Context, voter string) (*Draft, error) {
	var d *Draft
	err := c.downloadStale(ctx, &rppv1.BackupVoterRequest{Voter: voter, AllProofs: !c.WithoutProofs}, func(from *incoming) error {
		got, err := Decode(from, fsm.Records{})
		if err != nil {
			return err
		}
		if _, err := io.Copy(io.Discard, from); err != nil { // The last message names the voter.
			return err
		}
		d = staleDraft(from.voter, got.BackupHeader, got.State, !c.WithoutProofs)
		return nil
	})
	if err != nil {
		return nil, err
	}
	d.fetch = func(ctx context.Context, item *Item) ([]byte, error) {
		var file []byte
		err := c.downloadStale(ctx, &rppv1.BackupVoterRequest{Voter: d.Stale.Voter, File: item.Digest[:]}, fileInto(&file))
		if unavailable(err) {
			return nil, nil
		}
		return file, err
	}
	return d, nil
}

func (c Client) downloadStale(ctx context.Context, req *rppv1.BackupVoterRequest, read func(*incoming) error) error {
	return c.Operator.Stream(c.limited(ctx), rppv1connect.ClusterServiceBackupVoterProcedure, func(ctx context.Context) error {
		stream, err := c.Operator.Cluster.BackupVoter(ctx, req)
		if err != nil {
			return err
		}
		return receive(stream, req.File, read)
	})
}
