package bootstrap

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/platform/testenv"
	"rpp-node/store"
	"rpp-node/store/raftlog"
)

// stopping is a disk that fails after a given number of writes, as if the machine had stopped.
type stopping struct {
	identity.FS
	left int
}

var errStopped = errors.New("the machine stopped")

func (s *stopping) WriteAtomic(path string, data []byte, perm fs.FileMode) error {
	if s.left == 0 {
		return errStopped
	}
	s.left--
	return s.FS.WriteAtomic(path, data, perm)
}

// lost returns the backup and the root of a cluster of the first software version that has lost its three voters.
// The backup has two released jobs and one job in progress.
func lost(t *testing.T) (*backup.File, *identity.CA) {
	t.Helper()
	read := func(name string) []byte {
		b, err := os.ReadFile(filepath.Join("testdata", "recover", name))
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	f, err := backup.Open(bytes.NewReader(read("cluster.backup")))
	if err != nil {
		t.Fatal(err)
	}
	s, err := identity.ParseSealedRoot(read("root.sealed"))
	if err != nil {
		t.Fatal(err)
	}
	root, err := s.Open([]byte("correct horse battery staple"), afterLoss, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return f, root
}

func afterLoss() time.Time { return time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC) }

func recovery(t *testing.T, data string, disk identity.FS) Recovery {
	f, root := lost(t)
	k := config.Default()
	k.Node.Name, k.Node.Data, k.Listen.API = "a", data, "127.0.0.1:17900"
	return Recovery{
		Founding: Founding{Config: k, Disk: disk, Now: afterLoss, Rand: rand.Reader}, Root: root, Backup: f,
		Check: backup.Options{WithoutProofs: true},
		Keep: func(k config.Config) error {
			if k.Cluster.ChainID != 7 {
				t.Errorf("chain %d is written down", k.Cluster.ChainID)
			}
			return nil
		},
	}
}

// A recovery can stop at any point and be run again. The recovered state has the old jobs and members, but none of
// the lost voters.
func TestRecoverIsRepeatable(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	steps := 0
	for done := false; !done; steps++ {
		if testing.Short() && steps%4 != 3 && steps < 12 {
			continue
		}
		data := filepath.Join(t.TempDir(), "a")
		got, err := Recover(recovery(t, data, &stopping{identity.OS, steps}))
		if done = err == nil; !done {
			if !errors.Is(err, errStopped) {
				t.Fatalf("stopped after %d files: %v", steps, err)
			}
			if _, err := datadir.ReadMembership(identity.OS, data); !errors.Is(err, datadir.ErrNotMember) {
				t.Fatalf("stopped after %d files, and yet a member: %v", steps, err)
			}
			if got, err = Recover(recovery(t, data, identity.OS)); err != nil {
				t.Fatalf("again, after %d files: %v", steps, err)
			}
		}
		if got.Jobs != 3 || got.ChainID != 7 || len(got.Removed) != 3 || len(got.Unfinished) != 1 || len(got.MissingProof) != 2 || len(got.Members) != 3 {
			t.Fatalf("recovered %+v", got)
		}
		checkRecovered(t, data, got)
	}
	if steps < 10 {
		t.Errorf("%d files are written", steps)
	}
}

// checkRecovered checks the state that the voter will start with.
func checkRecovered(t *testing.T, data string, got *Recovered) {
	t.Helper()
	m, err := datadir.ReadMembership(identity.OS, data)
	if err != nil || m.Founder || !m.Logged || m.ChainID != 7 || m.Cluster != "prod" {
		t.Fatalf("membership %+v, %v", m, err)
	}
	db, err := store.Open(store.Options{Dir: datadir.Dir(data).Raft()})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	log, err := raftlog.Open(db)
	if err != nil {
		t.Fatal(err)
	}
	list, err := log.List()
	if err != nil || len(list) != 1 {
		t.Fatalf("%d snapshots, %v", len(list), err)
	}
	meta, r, err := log.Open(list[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	s, err := fsm.ReadSnapshot(r)
	if err != nil {
		t.Fatal(err)
	}
	if s.AppliedIndex() != meta.Index || len(meta.Configuration.Servers) != 1 || s.LogVersion() != fsm.CommandVersion {
		t.Errorf("applied %d of %d, %d servers, version %d", s.AppliedIndex(), meta.Index, len(meta.Configuration.Servers), s.LogVersion())
	}
	for _, m := range got.Removed {
		if !s.IsRevoked(m.ID) {
			t.Errorf("voter %s may come back", m.Name)
		}
	}
	jobs, _ := s.Jobs(fsm.Filter{State: fsm.Failed}, 0, 0)
	for _, j := range jobs {
		if j.Code != fault.CodeLost {
			t.Errorf("job %s: %s", j.ID, j.Code)
		}
	}
	if len(jobs) != 3 || len(s.Tokens()) != len(spent(s.Tokens())) {
		t.Errorf("%d lost jobs, %d tokens", len(jobs), len(s.Tokens()))
	}
}

func spent(list []fsm.Token) (out []fsm.Token) {
	for _, k := range list {
		if k.Spent {
			out = append(out, k)
		}
	}
	return out
}

// A voter with an empty volume tries to join before the operator can recover there.
func TestRecoverAfterAFailedJoin(t *testing.T) {
	testenv.Long(t)
	data := t.TempDir()
	dir := identity.OpenDir(identity.OS, datadir.Dir(data).Identity())
	tried, err := dir.Key(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	got, err := Recover(recovery(t, data, identity.OS))
	if err != nil {
		t.Fatal(err)
	}
	checkRecovered(t, data, got)
	if key, err := dir.Key(rand.Reader); err != nil || key.Equal(tried) {
		t.Errorf("the voter has the key of the failed join, which the cluster may have revoked: %v", err)
	}
}

// Inconsistent inputs are refused before any file is created.
func TestRecoverRefuses(t *testing.T) {
	testenv.Long(t)
	other, err := identity.NewRoot("other", afterLoss, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	chain := uint64(8)
	for name, c := range map[string]struct {
		change func(*Recovery)
		want   string
	}{
		"another's root":  {func(r *Recovery) { r.Root = other }, "the backup belongs to cluster prod, but the root CA belongs to cluster other"},
		"another chain":   {func(r *Recovery) { r.ChainID = &chain }, "are for chain 7, not chain 8"},
		"a worker's name": {func(r *Recovery) { r.Config.Node.Name = "w" }, `name "w" already belongs to a member with the role worker`},
	} {
		data := filepath.Join(t.TempDir(), "a")
		r := recovery(t, data, identity.OS)
		c.change(&r)
		if _, err := Recover(r); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := os.Stat(data); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: something was made", name)
		}
	}
	// A directory that is in use is not changed.
	data := t.TempDir()
	if err := os.MkdirAll(datadir.Dir(data).Raft(), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Recover(recovery(t, data, identity.OS)); err == nil || !strings.Contains(err.Error(), "already exists") {
		t.Errorf("a log without a membership: %v", err)
	}
	data = t.TempDir()
	certificate := filepath.Join(datadir.Dir(data).Identity(), "node.crt")
	if err := identity.OS.WriteAtomic(certificate, []byte("a certificate"), 0o600); err != nil {
		t.Fatal(err)
	}
	_, refusal := Recover(recovery(t, data, identity.OS))
	if kept, _ := os.ReadFile(certificate); refusal == nil || string(kept) != "a certificate" {
		t.Errorf("a certificate without a membership: %v", refusal)
	}
}
