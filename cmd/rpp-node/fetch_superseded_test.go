package main

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"rpp-node/cluster/client"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/platform/testenv"
)

// supersededJob has a proof of version 1 of transaction/single in the backup of release 204ec010.
const supersededJob = "27c31b59563988c278b1f07b88c03494d42d6b8dd494f35a7e4ea2dc59dbcd02"

// A cluster restores, serves and backs up a stored proof of a superseded version, but a client accepts it only on request.
func TestFetchRefusesSupersededVersionByDefault(t *testing.T) {
	testenv.FullOnly(t, "starts a cluster")
	files := filesOfRelease(t, "204ec010")
	stored, err := os.ReadFile(filepath.Join(files, "unsound.proof"))
	if err != nil {
		t.Fatal(err)
	}
	wantStored := func(t *testing.T, file string) {
		t.Helper()
		if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, stored) {
			t.Errorf("%s is not the stored proof: %v", file, err)
		}
	}
	operator := datadir.OperatorDir(filepath.Join(filepath.Dir(startDevCluster(t)), "voter-1"))
	if err := runQuietly("cluster", "restore", filepath.Join(files, "proofs.backup"), "--other-cluster", "--yes", "--as", operator); err != nil {
		t.Fatal(err)
	}

	t.Run("command", func(t *testing.T) {
		out := filepath.Join(t.TempDir(), "old.proof")
		fetch := func(args ...string) error {
			return runQuietly(append([]string{"jobs", "fetch", "-o", out, "--as", operator}, args...)...)
		}
		for flag, remedy := range map[string]string{"--json": "--min-version 1", "--bare": "--min-version 1", "--min-version=2": "the minimum is 2"} {
			refusal := strings.Join(strings.Fields(fmt.Sprint(fetch(supersededJob, flag))), " ")
			for _, want := range []string{"exit 1: ", "J013-min-version", "a new account may take any free slot", remedy} {
				if !strings.Contains(refusal, want) {
					t.Errorf("with %s: %s, want %q", flag, refusal, want)
				}
			}
			if _, err := os.Stat(out); err == nil {
				t.Fatalf("with %s, the refused proof was written", flag)
			}
		}
		if err := fetch(supersededJob, "--min-version", "1"); err != nil {
			t.Fatal(err)
		}
		wantStored(t, out)
		out = filepath.Join(t.TempDir(), "new.proof")
		if err := fetch("--idempotency-key", "transaction-1", "--tenant", "acme"); err != nil {
			t.Errorf("a stored proof of version 2: %v", err)
		}
	})

	t.Run("Go", func(t *testing.T) {
		id, err := hex.DecodeString(supersededJob)
		if err != nil {
			t.Fatal(err)
		}
		fetch := func(minVersion uint32) ([]byte, error) {
			c, err := client.Open(operator)
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			c.MinVersion = minVersion
			return c.Fetch(t.Context(), client.ID(id))
		}
		for _, minVersion := range []uint32{0, 2} {
			file, err := fetch(minVersion)
			if file != nil || !errors.Is(err, circuit.ErrMinVersion) || !fault.Is(err, fault.Code(family.CodeMinVersion)) {
				t.Errorf("with the minimum %d: %d bytes, %v", minVersion, len(file), err)
			}
		}
		if file, err := fetch(1); err != nil || !bytes.Equal(file, stored) {
			t.Errorf("with the minimum 1, the result is not the stored proof: %v", err)
		}
	})

	t.Run("backup", func(t *testing.T) {
		dir := t.TempDir()
		backup := filepath.Join(dir, "cluster.backup")
		if err := runQuietly("cluster", "backup", "-o", backup, "--as", operator); err != nil {
			t.Fatal(err)
		}
		if err := runQuietly("cluster", "extract-backup", backup, "--job", supersededJob, "-o", filepath.Join(dir, "proofs")); err != nil {
			t.Fatal(err)
		}
		wantStored(t, filepath.Join(dir, "proofs", supersededJob+".proof"))
	})
}
