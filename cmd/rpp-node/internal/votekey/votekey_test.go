package votekey

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"rpp-node/cluster/network/identity"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/platform/testenv"
)

var update = flag.Bool("update", false, "write the golden file anew")

// ledger is the cluster's.
type ledger struct {
	mu   sync.Mutex
	next uint32
}

var errSpent = errors.New("spent")

func (l *ledger) Next(context.Context, [32]byte) (uint32, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.next, nil
}

func (l *ledger) Spend(_ context.Context, _ [32]byte, leaf uint32) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if leaf < l.next {
		return errSpent
	}
	l.next = leaf + 1
	return nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A key is on disk before it is known, and comes back; the bytes of version 1 never change.
// Nobody signs twice under one leaf, not even with a copy of the folder.
func TestKey(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t, "signing")
	ctx := t.Context()
	d := Dir{Path: filepath.Join(t.TempDir(), "validator"), Disk: identity.OS}
	if _, err := d.Load(7, nil); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("no key: %v", err)
	}
	k, err := d.Make(7, bytes.NewReader(bytes.Repeat([]byte{5}, 32)))
	must(t, err)
	made, err := os.ReadFile(d.file(7))
	must(t, err)
	testenv.Golden(t, "testdata/key-1.validator", made, *update)
	again, err := d.Load(7, k.Public.AppendCanonical(nil))
	must(t, err)
	if again.Public != k.Public || again.VRF != k.VRF || again.Epoch != 7 {
		t.Error("another key comes back")
	}

	vote := func(slot uint16, phase validator.Phase) *validator.Vote {
		return &validator.Vote{Chain: 7, Height: 5, Epoch: 9, Slot: slot, Phase: phase}
	}
	l := &ledger{}
	s, err := d.Open(ctx, k, l)
	must(t, err)
	v := vote(3, validator.Prevote)
	signed, err := s.Vote(ctx, v)
	must(t, err)
	must(t, signature.Verify(k.Public, v.Message(), signed))
	if _, err := s.Vote(ctx, v); !errors.Is(err, errSpent) {
		t.Errorf("the same leaf again: %v", err)
	}

	theirs := Dir{Path: filepath.Join(t.TempDir(), "copy"), Disk: identity.OS}
	must(t, os.CopyFS(theirs.Path, os.DirFS(d.Path)))
	copied, err := theirs.Open(ctx, k, l)
	must(t, err)
	defer copied.Close()
	var signers sync.WaitGroup
	var mu sync.Mutex
	leaves := map[uint32]int{}
	for _, s := range []*Signer{s, copied} {
		signers.Go(func() {
			for slot := uint16(4); slot < 40; slot++ {
				if signed, err := s.Vote(ctx, vote(slot, validator.Precommit)); err == nil {
					mu.Lock()
					leaves[signed.Leaf]++
					mu.Unlock()
				}
			}
		})
	}
	signers.Wait()
	for leaf, n := range leaves {
		if n > 1 {
			t.Errorf("leaf %d signed %d times", leaf, n)
		}
	}
	if len(leaves) == 0 {
		t.Error("nobody signed")
	}

	// A folder that is brought back goes on above what the cluster knows.
	must(t, s.Close())
	must(t, os.RemoveAll(d.Path))
	must(t, os.CopyFS(d.Path, os.DirFS(theirs.Path)))
	l.next = validator.LeafOf(100, 0)
	s, err = d.Open(ctx, k, l)
	must(t, err)
	defer s.Close()
	l.next = 0 // a cluster that has forgotten
	if _, err := s.Vote(ctx, vote(99, validator.Precommit)); err == nil {
		t.Error("a leaf below what the cluster had recorded signs")
	}
}

func TestDamagedKeys(t *testing.T) {
	testenv.Long(t)
	good, err := os.ReadFile("testdata/key-1.validator")
	must(t, err)
	for name, b := range map[string][]byte{
		"empty":           nil,
		"cut":             good[:len(good)/2],
		"another format":  bytes.Replace(good, []byte("key-1"), []byte("key-9"), 1),
		"another epoch":   bytes.Replace(good, []byte(`"epoch": 7`), []byte(`"epoch": 8`), 1),
		"an unknown word": bytes.Replace(good, []byte(`"seed"`), []byte(`"sead"`), 1),
		"another seed":    bytes.Replace(good, []byte("BQUF"), []byte("BQUG"), 1),
	} {
		d := Dir{Path: t.TempDir(), Disk: identity.OS}
		must(t, os.WriteFile(d.file(7), b, 0o600))
		if _, err := d.Load(7, nil); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
