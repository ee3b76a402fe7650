package main

import (
	"archive/tar"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/incident"
	"rpp-node/cmd/rpp-node/internal/votekey"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/platform/testenv"
)

// filesOfRelease copies the files that a release wrote for its users from its data fixture to a
// new directory. Package cluster/node/local tests the rest of the fixture.
func filesOfRelease(t *testing.T, release string) (dir string) {
	t.Helper()
	f, err := os.Open(filepath.Join("..", "..", "cluster", "node", "local", "testdata", release+".tar.zst"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := zstd.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	dir = t.TempDir()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		if err != nil {
			t.Fatal(err)
		}
		if h.Typeflag != tar.TypeReg || path.Dir(h.Name) != "files" && path.Dir(h.Name) != "proofs" && !strings.HasSuffix(h.Name, ".validator") {
			continue
		}
		b, err := io.ReadAll(r)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, path.Base(h.Name)), b, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// This program reads the files that users keep outside a cluster, as a release wrote them.
func TestCompatFiles(t *testing.T) {
	testenv.Long(t)
	readFiles(t, filesOfRelease(t, "37d3f8c"))
	for release, floors := range map[string]map[string]string{
		"21cc05e":  {"mine": "100"},
		"eebaf464": {"mine": "100", "gold": "3"},
		"d81e3573": {"mine": "100", "gold": "3"},
		"d261b906": {"mine": "100", "gold": "3"},
		"0cae0235": {"mine": "100", "gold": "3"},
		"204ec010": {"mine": "100", "gold": "3"},
		"890df5b1": {"mine": "100", "gold": "3"},
	} {
		dir := filesOfRelease(t, release)
		readFiles(t, dir)
		err := verifyFile(filepath.Join(dir, "main.aggregate"), "--accept-unseen-leaves")
		for circuit, floor := range floors {
			name := filepath.Join(dir, circuit)
			args := []string{name + ".proof", "--circuit", name + ".circuit", "--statement", name + ".statement", "--security-floor", floor}
			if circuit == "gold" { // Its definition does not fix its periodic columns.
				args = append(args, "--accept-weakness", "unbound-periodic")
			}
			err = errors.Join(err, verifyFile(args...))
		}
		if err != nil {
			t.Errorf("%s: %v", release, err)
		}
	}
}

// The first release proved version 1 of the ledger's circuits, which accepts a wrong root.
func TestCompatSupersededProofs(t *testing.T) {
	dir := filesOfRelease(t, "b6e17a1")
	for _, name := range []string{"transaction.proof", "state.proof"} {
		file := filepath.Join(dir, name)
		refusal := fmt.Sprint(verifyFile(file))
		for _, want := range []string{"exit 1: ", "J013-min-version", "a new account may take any free slot", "--min-version 1"} {
			if !strings.Contains(strings.Join(strings.Fields(refusal), " "), want) {
				t.Errorf("%s, by default: %s, want %q", name, refusal, want)
			}
		}
		if err := verifyFile(file, "--min-version", "1"); err != nil {
			t.Errorf("%s, with the minimum 1: %v", name, err)
		}
	}
}

// A release's backup is whole, and has the digest that the release printed.
func TestCompatBackups(t *testing.T) {
	for _, release := range []string{"d261b906", "0cae0235", "204ec010", "890df5b1"} {
		file := filepath.Join(filesOfRelease(t, release), "proofs.backup")
		var printed struct{ Digest string }
		b, err := os.ReadFile(file + ".json")
		if err == nil {
			err = json.Unmarshal(b, &printed)
		}
		if err == nil {
			err = runQuietly("cluster", "verify-backup", file, "--proofs", "--digest", printed.Digest)
		}
		if err != nil || printed.Digest == "" {
			t.Errorf("%s, with the digest %q: %v", release, printed.Digest, err)
		}
	}
}

func verifyFile(args ...string) error { return runQuietly(append([]string{"verify"}, args...)...) }

func runQuietly(args ...string) error {
	var said strings.Builder
	if code := run(args, &cli.Env{Out: &said, Err: &said}); code != exit.OK {
		return fmt.Errorf("exit %d: %s", code, &said)
	}
	return nil
}

// readFiles reads the kinds of files that every release since 37d3f8c writes.
func readFiles(t *testing.T, dir string) {
	t.Helper()
	for name, read := range map[string]func(file string) error{
		"state.bundle": func(file string) error { return verifyFile(file) },
		"evidence.tar.gz": func(file string) error {
			f, err := os.Open(file)
			if err != nil {
				return err
			}
			defer f.Close()
			_, _, err = incident.VerifyBundle(f)
			return err
		},
		"5.validator": func(file string) error {
			var named struct {
				PublicKey gadget.Digest `json:"public_key"`
			}
			b, err := os.ReadFile(file)
			if err == nil {
				err = json.Unmarshal(b, &named)
			}
			if err == nil {
				_, err = votekey.Dir{Path: dir, Disk: identity.OS}.Load(5, named.PublicKey.AppendCanonical(nil))
			}
			return err
		},
		"root.sealed": func(file string) error {
			sealed, err := admin.ReadSealedRoot(file)
			if err != nil {
				return err
			}
			// The clock is fixed, so that the test outlives the root's certificate.
			now := func() time.Time { return time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC) }
			_, err = sealed.Open([]byte("only for this test"), now, rand.Reader)
			return err
		},
	} {
		if err := read(filepath.Join(dir, name)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
