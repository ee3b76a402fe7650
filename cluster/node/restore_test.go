package node

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// savedState returns a backup without files.
func (w *world) savedState(ctx context.Context) (saved []byte) {
	check(w.t, w.leader().services.backups.Backup(ctx, api.Caller{}, &rppv1.BackupRequest{}, func(m *rppv1.BackupResponse) error {
		saved = append(saved, m.Data...)
		return nil
	}))
	return saved
}

func (w *world) restoreState(ctx context.Context, saved []byte, digest fsm.Digest) (*rppv1.RestoreResponse, error) {
	stream, err := w.callAt(w.operatorDir(), w.leader().APIAddress()).Cluster.Restore(ctx)
	check(w.t, err)
	check(w.t, stream.Send(&rppv1.RestoreRequest{Size: uint64(len(saved)), Digest: digest[:], Data: saved}))
	resp, err := stream.CloseAndReceive()
	if err != nil {
		return nil, api.FromError(err)
	}
	return resp, nil
}

func TestRestoreFailsOnlyJobsWhoseProofNoVoterCanHave(t *testing.T) {
	for name, c := range map[string]struct {
		deleted bool // the present state lacks the job
		holder  bool // voter-3 has the proof
		silent  bool // voter-3 is stopped
		lost    uint32
	}{
		"a follower has it":            {deleted: true, holder: true},
		"a silent voter may have it":   {holder: true, silent: true},
		"no voter has it":              {lost: 1},
		"a silent voter has no reason": {deleted: true, silent: true, lost: 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, w := start(t, 3, 1)
				acme := w.validator("acme")
				job, proof := w.release(ctx, acme, w.witness())
				w.awaitCopies(proof, founders...)
				w.lead(ctx, "voter-1")
				saved := w.savedState(ctx)
				if c.deleted {
					_, err := acme.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}})
					check(t, err)
					time.Sleep(time.Second)
				}
				for _, voter := range founders {
					w.eraseFiles(voter, artifact.Digest(fsm.DigestOf(proof)))
				}
				if c.holder {
					_, err := w.node("voter-3").stores.Artifacts.Put(artifact.Proof, proof)
					check(t, err)
				}
				if c.silent {
					w.kill("voter-3")
				}
				resp, err := w.restoreState(ctx, saved, fsm.DigestOf(saved))
				check(t, err)
				got, err := acme.Jobs.Get(ctx, &rppv1.GetRequest{Id: job.Id})
				check(t, err)
				if released := got.Job.State == rppv1.JobState_JOB_STATE_RELEASED; resp.Lost != c.lost || released != (c.lost == 0) {
					t.Errorf("the restore answers %v, and the job is %s", resp, got.Job.State)
				}
			})
		})
	}
}

func TestRefusedRestoreDiscardsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		acme := w.validator("acme")
		saved := w.savedState(ctx)
		later, _ := w.release(ctx, acme, w.witness())
		_, err := w.restoreState(ctx, saved, fsm.Digest{1})
		wantCode(t, "a backup with another digest", err, fault.CodeBackup)
		w.proof(ctx, acme, later.Id)

		var state strings.Builder
		w.leader().machine.View(func(s *fsm.State) { _, err = s.Snapshot().WriteTo(&state) })
		check(t, err)
		check(t, w.leader().machine.CheckSnapshot(strings.NewReader(state.String())))
		wantCode(t, "the state of another cluster", fsm.NewMachine("another", nil).CheckSnapshot(strings.NewReader(state.String())), fault.CodeWrongCluster)
	})
}

func TestFileOfABackupNeedsItsDigestAndAMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 0)
		w.lead(ctx, "voter-1")
		service := w.leader().services.backups
		restore := func(named, sent string, circuit bool) (bool, error) {
			digest := fsm.DigestOf([]byte(named))
			resp, err := service.RestoreProof(ctx, api.Caller{}, &rppv1.RestoreProofRequest{Digest: digest[:], ProofFile: []byte(sent), CircuitBlob: circuit})
			return resp.GetStored(), err
		}
		_, err := restore("proof", "damaged", false)
		wantCode(t, "a damaged proof", err, fault.CodeBackup)
		if stored, err := restore("proof", "", false); stored || err != nil {
			t.Errorf("a proof that was not sent is stored: %t, %v", stored, err)
		}

		w.kill("voter-3")
		for file, kind := range map[string]artifact.Kind{"proof": artifact.Proof, "circuit": artifact.Witness} {
			stored, err := restore(file, file, kind == artifact.Witness)
			check(t, err)
			for _, voter := range founders[:2] {
				info, err := w.node(voter).stores.Artifacts.Stat(artifact.Digest(fsm.DigestOf([]byte(file))))
				if !stored || err != nil || info.Kind != kind {
					t.Errorf("%s has the %s as %v: %v", voter, file, info.Kind, err)
				}
			}
		}
		w.kill("voter-2")
		_, err = restore("another proof", "another proof", false)
		wantCode(t, "a proof on one of three voters", err, fault.CodeNoQuorum)
	})
}

func TestVoterKeepsTheFilesThatItHasReportedToARestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		n, proof := w.leader(), bytes.Repeat([]byte{1}, 100)
		digest, err := n.stores.Artifacts.Put(artifact.Proof, proof)
		check(t, err)
		w.ahead.Store(int64(max(artifact.DefaultPin, artifact.DefaultGrace) - time.Minute))
		_, err = n.services.backups.KeepFiles(ctx, api.Caller{}, &internalv1.KeepFilesRequest{Digests: [][]byte{digest[:]}})
		check(t, err)
		for _, kept := range []bool{true, false} {
			w.ahead.Add(int64(8 * time.Minute))
			check(t, n.CollectIn(ctx, 0))
			if w.stores(proof) != kept {
				t.Errorf("%s after it was stored, the proof must be kept: %t", time.Duration(w.ahead.Load()), kept)
			}
		}
	})
}
