package node

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
)

// fileStamp changes whenever a file is written.
type fileStamp struct {
	digest   fsm.Digest
	modified time.Time
}

func stampsOf(t *testing.T, dir string) map[string]fileStamp {
	stamps := map[string]fileStamp{}
	check(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		check(t, err)
		info, err := entry.Info()
		check(t, err)
		var b []byte
		if !entry.IsDir() {
			b, err = os.ReadFile(path)
		}
		stamps[path] = fileStamp{fsm.DigestOf(b), info.ModTime()}
		return err
	}))
	return stamps
}

func (l *life) fileOf(d *backup.Draft, err error) []byte {
	l.t.Helper()
	check(l.t, err)
	var file bytes.Buffer
	written, err := d.Write(l.ctx, &file, nil)
	check(l.t, err)
	if len(written.Omitted) > 0 || written.Bytes != int64(file.Len()) {
		l.t.Fatalf("the file has %d bytes, but the result is %+v", file.Len(), written)
	}
	return file.Bytes()
}

// askVoterFor requests one file as a stale backup does.
func (l *life) askVoterFor(c *caller.Caller, file []byte) error {
	stream, err := c.Cluster.BackupVoter(l.ctx, &rppv1.BackupVoterRequest{File: file})
	if err != nil {
		return err
	}
	defer stream.Close()
	for _, err := range api.Messages(stream) {
		if err != nil {
			return err
		}
	}
	return nil
}

// A voter that restarts without a leader does not know which entries are committed, so it has applied none of them.
func TestSurvivorGivesEverythingInItsLog(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		acme := l.world.validator("acme")
		released, proof := l.release(l.ctx, acme, l.witness())
		earlier, err := saveBackup(l.ctx, l.op)
		check(t, err)
		letGo := l.held()
		waiting, err := submit(l.ctx, acme, l.witness(), "")
		check(t, err)
		time.Sleep(time.Minute) // Every voter fetches the files.
		const survivor = "voter-2"
		for _, name := range l.voters() {
			l.kill(name)
		}

		before := stampsOf(t, l.data(survivor))
		stopped, err := backup.OpenStopped(identity.OS, l.data(survivor))
		check(t, err)
		file := l.fileOf(stopped.Begin(true))
		check(t, stopped.Close())
		if !maps.Equal(before, stampsOf(t, l.data(survivor))) {
			t.Error("the backup has changed the stopped voter's directory")
		}

		n := l.open(survivor)
		audited := l.audited(n, "cluster.backup")
		own := l.callAt(l.data(survivor), n.APIAddress())
		draft, err := backup.Client{Operator: own, Timeout: time.Minute}.BeginStale(l.ctx, survivor)
		if !bytes.Equal(l.fileOf(draft, err), file) || len(draft.Stale.Unfinished) != 1 || draft.Stale.Index <= n.raft.AppliedIndex() {
			t.Errorf("the running voter, which has applied %d entries, gives another backup: %+v", n.raft.AppliedIndex(), draft.Stale)
		}
		if count := l.audited(n, "cluster.backup") - audited; count != 1 {
			t.Errorf("the audit log has %d records of the backup", count)
		}
		operator := l.callAt(l.operatorDir(), n.APIAddress())
		check(t, l.askVoterFor(operator, released.ProofDigest))
		wantCode(t, "a witness", l.askVoterFor(operator, waiting.Job.Spec.WitnessDigest), fault.CodeNoEntry)
		for _, name := range []string{"acme", "worker-1", "voter-3"} {
			wantCode(t, name, l.askVoterFor(l.callAt(l.data(name), n.APIAddress()), nil), fault.CodeDenied)
		}
		l.kill(survivor)

		check(t, os.RemoveAll(datadir.Dir(l.data(survivor)).Identity())) // The data is usable without the voter's keys.
		stopped, err = backup.OpenStopped(identity.OS, l.data(survivor))
		check(t, err)
		l.fileOf(stopped.Begin(true))
		if beyond, err := stopped.Beyond(earlier.report(t)); err != nil || beyond != (backup.Loss{Jobs: 1, Unfinished: 1}) {
			t.Errorf("the survivor has %+v more than the earlier backup, want the waiting job: %v", beyond, err)
		}
		check(t, stopped.Close())

		l.config("voter-4")
		l.hosts["voter-4"].api = l.hosts[survivor].api // The worker knows this address.
		recovery := bootstrap.Recovery{Survivors: []string{l.data(survivor)}}
		wantCode(t, "a backup that lacks the survivor's job", l.recoverFrom("voter-4", earlier.file, recovery), fault.CodeBackup)
		confirmed := bootstrap.Recovery{Survivors: recovery.Survivors, DiscardLater: true}
		check(t, l.recoverFrom("voter-4", earlier.file, confirmed))
		check(t, os.RemoveAll(l.data("voter-4")))
		check(t, l.recoverFrom("voter-4", file, recovery))
		acme = l.caller(l.data("acme"), true, l.open("voter-4").APIAddress())
		letGo()
		if !bytes.Equal(l.proof(l.ctx, acme, released.Id), proof) {
			t.Error("the recovered cluster has another proof")
		}
		l.proof(l.ctx, acme, waiting.Job.Id)
	})
}
