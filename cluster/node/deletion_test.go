package node

import (
	"bytes"
	"io"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store"
)

// wrappedKey returns a witness's data key as a node has stored it, or nil. The node's store key opens it.
func (w *world) wrappedKey(name string, witness []byte) (key []byte) {
	digest := fsm.DigestOf(witness)
	prefix := append([]byte("ad"), digest[:]...)
	check(w.t, w.node(name).stores.Data.Scan(prefix, store.PrefixEnd(prefix), func(_, value []byte) error {
		key = bytes.Clone(value)
		return nil
	}))
	return key
}

// filesWith searches a folder of a node's stores, and the folders below it.
func (w *world) filesWith(name, dir string, needle []byte) (found []string) {
	disk := w.hosts[name].disk
	entries, err := disk.List(dir)
	check(w.t, err)
	for _, entry := range entries {
		path := disk.PathJoin(dir, entry)
		info, err := disk.Stat(path)
		check(w.t, err)
		if info.IsDir() {
			found = append(found, w.filesWith(name, path, needle)...)
			continue
		}
		f, err := disk.Open(path)
		check(w.t, err)
		b, err := io.ReadAll(f)
		check(w.t, err)
		check(w.t, f.Close())
		if bytes.Contains(b, needle) {
			found = append(found, path)
		}
	}
	return found
}

func TestDeletedAndExpiredWitnessesAreInNoFile(t *testing.T) {
	const keep, promised = 10 * time.Minute, 3 * time.Minute
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1, func(c *config.Config) { c.Store.KeepWitnesses = config.Duration(keep) })
		user, voters, worker := w.validator("one"), w.names[:3], w.names[3]
		deleted, expiring := w.witness(), w.witness()
		job, _ := w.release(ctx, user, deleted)
		w.release(ctx, user, expiring)
		time.Sleep(time.Second)
		keys := map[string][2][]byte{}
		for _, name := range voters {
			keys[name] = [2][]byte{w.wrappedKey(name, deleted), w.wrappedKey(name, expiring)}
		}
		if w.wrappedKey(worker, deleted) != nil {
			t.Error("the worker has stored a witness")
		}
		wantKeys := func(when string, names []string, want [2]bool) {
			t.Helper()
			synctest.Wait()
			for _, name := range names {
				for i, key := range keys[name] {
					if files := w.filesWith(name, w.data(name), key); (len(files) > 0) != want[i] {
						t.Errorf("%s, %s has the key of witness %d in %v", when, name, i, files)
					}
				}
			}
		}
		wantKeys("while the jobs exist", voters, [2]bool{true, true})

		w.kill(voters[2])
		_, err := user.Tenants.DeleteJobs(ctx, &rppv1.DeleteJobsRequest{Jobs: [][]byte{job.Id}})
		check(t, err)
		time.Sleep(promised)
		wantKeys("after the deletion", voters[:2], [2]bool{false, true})
		w.release(ctx, user, w.witness()) // The state's clock passes the record of the deletion.
		w.open(voters[2])
		time.Sleep(promised)
		wantKeys("after the voter's return", voters, [2]bool{false, true})
		time.Sleep(keep - promised)
		wantKeys("after the expiry", voters, [2]bool{false, false})
		for _, name := range w.names {
			if files := w.filesWith(name, w.data(name), deleted); len(files) > 0 {
				t.Errorf("%s has the plain witness in %v", name, files)
			}
		}
	})
}

func TestFullClusterKeepsUnfetchedProofs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		user := w.validator("one")
		configure := &fsm.Configure{}
		w.leader().machine.View(func(s *fsm.State) { configure.Configuration = s.Configuration() })
		configure.FinishedJobsMax = 2
		_, err := w.leader().commit.ProposeAs(ctx, "test", configure)
		check(t, err)
		prove := func() []byte {
			accepted, err := submit(ctx, user, w.witness(), "")
			check(t, err)
			_, err = watch(ctx, user, accepted.Job.Id)
			check(t, err)
			return accepted.Job.Id
		}
		oldest, fetched := prove(), prove()
		_, err = user.FetchFile(ctx, fetched, nil) // This download is not confirmed yet.
		check(t, err)
		w.validator("two").ConfirmFetched(ctx, oldest, fetched)
		time.Sleep(time.Second)
		_, err = submit(ctx, w.callAt(w.data("one")), w.witness(), "")
		wantCode(t, "a job without a place", err, fault.CodeStorageQuota)

		user.ConfirmFetched(ctx, make([]byte, len(fetched)), fetched) // An unknown job does not hide the next one.
		prove()
		w.proof(ctx, user, oldest)
		w.leader().machine.View(func(s *fsm.State) {
			if _, kept := s.Job(fsm.JobID(fetched)); kept {
				t.Error("the fetched proof has not made room")
			}
		})
	})
}
