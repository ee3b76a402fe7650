package serve

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/cli"
)

// failing is a disk on which only so many files can be written: the machine stopped then.
type failing struct {
	identity.FS
	left int
}

var errStopped = errors.New("the machine stopped")

func (f *failing) WriteAtomic(path string, data []byte, perm fs.FileMode) error {
	if f.left == 0 {
		return errStopped
	}
	f.left--
	return f.FS.WriteAtomic(path, data, perm)
}

// Wherever a founding is interrupted, it can be run again, and what comes out is whole: the
// passphrase that was shown opens the root of the cluster that the node is of, and the node
// listens where it was told to.
func TestInitIsRepeatable(t *testing.T) {
	t.Setenv("RPP_PASSPHRASE", "") // whoever runs the tests may have one
	stops := 0
	for done := false; !done; stops++ {
		if testing.Short() && stops%5 != 4 && stops < 10 {
			continue // sealing a root takes its time
		}
		data := filepath.Join(t.TempDir(), "a")
		found := func(listen string, disk identity.FS) (initResult, error) {
			c := InitCmd{Cluster: "prod", JSON: true}
			c.Data, c.Name, c.Listen = data, "a", listen
			k, err := c.load()
			if err != nil {
				t.Fatal(err)
			}
			passphrase, made, err := c.passphrase()
			if err != nil {
				t.Fatal(err)
			}
			var out bytes.Buffer
			err = c.found(&cli.Env{Out: &out}, k, disk, passphrase, made)
			var r initResult
			if err == nil {
				err = json.Unmarshal(out.Bytes(), &r)
			}
			return r, err
		}
		r, err := found("127.0.0.1:17900", &failing{identity.OS, stops})
		if done = err == nil; !done {
			if !errors.Is(err, errStopped) {
				t.Fatalf("stopped after %d files: %v", stops, err)
			}
			if _, err := datadir.ReadMembership(identity.OS, data); !errors.Is(err, datadir.ErrNotMember) {
				t.Fatalf("stopped after %d files, and yet a member: %v", stops, err)
			}
			if r, err = found("127.0.0.1:18900", identity.OS); err != nil {
				t.Fatalf("again, after %d files: %v", stops, err)
			}
		}
		checkFounded(t, data, r, !done)
	}
	if stops < 10 {
		t.Errorf("%d files are written", stops)
	}
}

func checkFounded(t *testing.T, data string, r initResult, again bool) {
	t.Helper()
	s, err := admin.ReadSealedRoot(r.Root)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Open([]byte(r.Passphrase), time.Now, rand.Reader); err != nil {
		t.Fatalf("the passphrase that was shown: %v", err)
	}
	for _, dir := range []string{data, r.Operator} {
		c, err := identity.OpenDir(identity.OS, filepath.Join(dir, "identity")).Load("prod")
		if err != nil {
			t.Fatal(err)
		}
		if !c.Root().Equal(s.Certificate()) {
			t.Fatalf("%s is of another root", dir)
		}
	}
	b, err := os.ReadFile(r.Config)
	if err != nil {
		t.Fatal(err)
	}
	k, err := config.Read(bytes.NewReader(b))
	if want := map[bool]string{false: "127.0.0.1:17900", true: "127.0.0.1:18900"}[again]; err != nil || k.Listen.API != want {
		t.Fatalf("it listens on %s, want %s (%v)", k.Listen.API, want, err)
	}
}
