package backup

import (
	"bytes"
	"context"
	"errors"
	"log/slog"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/commit"
	"rpp-node/cluster/raft"
)

// replayAttempts limits how often the log of a running voter is read again after it has changed.
const replayAttempts = 3

// Stale describes a backup of one voter's copy of the state. It lacks whatever the other voters have committed after
// the position.
type Stale struct {
	Voter string
	raft.Position
	Unfinished []*fsm.Job // their witnesses are in no backup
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

// Encode returns the part of a backup that precedes the other files.
func (v *VoterState) Encode(allProofs bool) (*raft.Backup, error) {
	d, err := v.draft("", allProofs)
	if err != nil {
		return nil, err
	}
	return d.state, nil
}

// Files returns the digests of the proofs and the circuits' files that a backup of the state may contain.
func (v *VoterState) Files() map[fsm.Digest]bool {
	files := map[fsm.Digest]bool{}
	for _, item := range inventoryOf(v.State).items {
		files[item.Digest] = true
	}
	return files
}

func (v *VoterState) draft(voter string, allProofs bool) (*Draft, error) {
	var snapshot bytes.Buffer
	if _, err := v.Snapshot().WriteTo(&snapshot); err != nil {
		return nil, err
	}
	return staleDraft(voter, raft.NewBackup(v.end, snapshot.Bytes()), v.State, allProofs), nil
}

func staleDraft(voter string, encoded *raft.Backup, s *fsm.State, allProofs bool) *Draft {
	end := raft.Position{Term: encoded.Term, Index: encoded.Index}
	d := &Draft{state: encoded, Stale: &Stale{Voter: voter, Position: end, Unfinished: s.LiveJobs()}}
	d.plan(s, contentsOf(allProofs))
	return d
}

// BeginStale is like Begin, but needs no leader, because it downloads one running voter's own copy of the state. If
// voter is empty, the first voter that answers is used.
func (c Client) BeginStale(ctx context.Context, voter string) (*Draft, error) {
	got, err := c.downloadStale(ctx, &rppv1.BackupVoterRequest{Voter: voter, AllProofs: !c.WithoutProofs})
	if err != nil {
		return nil, err
	}
	encoded, err := raft.ReadBackup(bytes.NewReader(got.data))
	if err != nil {
		return nil, err
	}
	s, err := decodeState(encoded.State)
	if err != nil {
		return nil, err
	}
	d := staleDraft(got.voter, encoded, s, !c.WithoutProofs)
	d.fetch = func(ctx context.Context, item *Item) ([]byte, error) {
		file, err := c.downloadStale(ctx, &rppv1.BackupVoterRequest{Voter: d.Stale.Voter, File: item.Digest[:]})
		if unavailable(err) {
			return nil, nil
		}
		return file.data, err
	}
	return d, nil
}

func (c Client) downloadStale(ctx context.Context, req *rppv1.BackupVoterRequest) (got received, err error) {
	err = c.Operator.Stream(c.limited(ctx), rppv1connect.ClusterServiceBackupVoterProcedure, func(ctx context.Context) error {
		stream, err := c.Operator.Cluster.BackupVoter(ctx, req)
		if err == nil {
			got, err = receive(stream, req.File)
		}
		return err
	})
	return got, err
}
