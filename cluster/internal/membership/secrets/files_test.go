package secrets

import (
	"bytes"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/network/identity"
	"rpp-node/prover/platform/testenv"
	"rpp-node/store/artifact"
)

var update = flag.Bool("update", false, "rewrite the golden files of testdata")

func sampleMembership() *datadir.Membership {
	return &datadir.Membership{
		Cluster: "alpha", Name: "voter-1", Role: "voter", ChainID: 7, SecurityFloor: 100.5, Founder: true,
		Voters: []string{"10.0.0.1:7400", "[fd00::1]:7400"}, Seeds: []string{"10.0.0.1:7401"},
	}
}

func sampleGossipKeys() GossipKeys {
	a, b := blake3.Sum256([]byte("a")), blake3.Sum256([]byte("b"))
	return GossipKeys{Version: 3, Keys: [][]byte{a[:], b[:]}}
}

// A flip of any bit in either file is detected.
func TestFlippedBits(t *testing.T) {
	member, err := sampleMembership().Encode()
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		file   []byte
		decode func([]byte) error
	}{
		"member.json": {member, func(b []byte) error { _, err := datadir.DecodeMembership(b); return err }},
		"gossip.keys": {sampleGossipKeys().Encode(), func(b []byte) error { _, err := decodeGossipKeys(b); return err }},
	} {
		for i := range 8 * len(c.file) {
			b := bytes.Clone(c.file)
			b[i/8] ^= 1 << (i % 8)
			if c.decode(b) == nil {
				t.Errorf("%s: with bit %d flipped it is read: %q", name, i, b)
			}
		}
		for _, b := range [][]byte{nil, c.file[:len(c.file)-1], append(bytes.Clone(c.file), '\n'), append(bytes.Clone(c.file), c.file...)} {
			if c.decode(b) == nil {
				t.Errorf("%s: %d bytes of %d are read", name, len(b), len(c.file))
			}
		}
	}
}

func TestGossipKeysFormat(t *testing.T) {
	g, err := decodeGossipKeys(testenv.Golden(t, "testdata/gossip-keys.v1.txt", sampleGossipKeys().Encode(), *update))
	if err != nil {
		t.Fatal(err)
	}
	if want := sampleGossipKeys(); fmt.Sprint(g) != fmt.Sprint(want) {
		t.Errorf("%v, want %v", g, want)
	}
	for name, g := range map[string]GossipKeys{
		"no key":     {},
		"three keys": {Keys: [][]byte{make([]byte, 32), make([]byte, 32), make([]byte, 32)}},
		"short key":  {Keys: [][]byte{make([]byte, 31)}},
	} {
		if _, err := decodeGossipKeys(g.Encode()); err == nil {
			t.Errorf("%s: read", name)
		}
	}
}

func TestFilesOnDisk(t *testing.T) {
	dir := t.TempDir()
	l := datadir.Dir(dir)
	if _, err := datadir.ReadMembership(identity.OS, dir); err != datadir.ErrNotMember {
		t.Errorf("nothing there: %v", err)
	}
	m, g := sampleMembership(), sampleGossipKeys()
	if err := errors.Join(m.Write(identity.OS, dir), g.Write(identity.OS, l)); err != nil {
		t.Fatal(err)
	}
	if _, err := datadir.ReadMembership(identity.OS, dir); err != nil {
		t.Error(err)
	}
	if _, err := ReadGossipKeys(identity.OS, l); err != nil {
		t.Error(err)
	}
	for _, file := range []string{l.MembershipFile(), l.GossipKeysFile()} {
		if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 {
			t.Errorf("%s: %v, %v", file, info.Mode(), err)
		}
	}
	// Each error names the file and says what to do.
	if err := os.Chmod(l.GossipKeysFile(), 0o640); err != nil {
		t.Fatal(err)
	}
	_, err := ReadGossipKeys(identity.OS, l)
	wantFault(t, "open to others", err, fault.CodeIdentityFile, l.GossipKeysFile(), "chmod 600")
	if err := os.WriteFile(l.MembershipFile(), []byte(`{"format":"rpp-member-9"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err = datadir.ReadMembership(identity.OS, dir)
	wantFault(t, "a later format", err, fault.CodeIdentityFile, l.MembershipFile(), "rpp-member-9")
	for file, limit := range map[string]int{l.MembershipFile(): datadir.MaxMembershipBytes, l.GossipKeysFile(): maxGossipKeysBytes} {
		if err := errors.Join(os.WriteFile(file, make([]byte, limit+1), 0o600), os.Chmod(file, 0o600)); err != nil {
			t.Fatal(err)
		}
		_, err1 := datadir.ReadMembership(identity.OS, dir)
		_, err2 := ReadGossipKeys(identity.OS, l)
		if all := fmt.Sprint(err1, err2); !strings.Contains(all, fmt.Sprintf("more than %d bytes", limit)) {
			t.Errorf("%s of %d bytes: %s", file, limit+1, all)
		}
	}
}

func wantFault(t *testing.T, what string, err error, code fault.Code, parts ...string) {
	t.Helper()
	if !fault.Is(err, code) || fault.Of(err).Remedy == "" {
		t.Errorf("%s: %v, want %s with a remedy", what, err, code)
		return
	}
	for _, p := range parts {
		if !strings.Contains(err.Error(), p) {
			t.Errorf("%s: %q does not say %q", what, err, p)
		}
	}
}

// The store key is created once. A damaged key is not used, and a missing key is replaced.
func TestStoreKey(t *testing.T) {
	l := datadir.Dir(t.TempDir())
	random := func(seed byte) *bytes.Reader { return bytes.NewReader(bytes.Repeat([]byte{seed}, 64)) }
	if _, made, err := OpenSealer(identity.OS, l, random(1)); err != nil || !made {
		t.Fatalf("made %v, %v", made, err)
	}
	if _, made, err := OpenSealer(identity.OS, l, random(2)); err != nil || made {
		t.Errorf("the second time: made %v, %v", made, err)
	}
	first, err := os.ReadFile(l.StoreKeyFile())
	if err != nil {
		t.Fatal(err)
	}
	if key, ok := storeKeyOf(first); !ok || !bytes.Equal(key, bytes.Repeat([]byte{1}, artifact.StoreKeyBytes)) {
		t.Errorf("the file is %x", first)
	}
	for i := range 8 * len(first) {
		b := bytes.Clone(first)
		b[i/8] ^= 1 << (i % 8)
		if _, ok := storeKeyOf(b); ok {
			t.Errorf("with bit %d flipped it is used", i)
		}
	}
	if err := os.WriteFile(l.StoreKeyFile(), first[:40], 0o600); err != nil {
		t.Fatal(err)
	}
	_, _, err = OpenSealer(identity.OS, l, random(2))
	wantFault(t, "cut off", err, fault.CodeIdentityFile, l.StoreKeyFile(), "delete the file")
	if strings.Contains(err.Error(), hex.EncodeToString(first[:8])) {
		t.Errorf("the error tells of the key: %v", err)
	}
	if err := os.Chmod(l.StoreKeyFile(), 0o604); err != nil {
		t.Fatal(err)
	}
	_, _, err = OpenSealer(identity.OS, l, random(2))
	wantFault(t, "open to others", err, fault.CodeIdentityFile, "chmod 600")
	if err := os.Remove(l.StoreKeyFile()); err != nil {
		t.Fatal(err)
	}
	if _, made, err := OpenSealer(identity.OS, l, random(3)); err != nil || !made {
		t.Errorf("deleted: made %v, %v", made, err)
	}
	if _, _, err := OpenSealer(identity.OS, datadir.Dir(t.TempDir()), bytes.NewReader(nil)); err == nil {
		t.Error("a key was made of nothing")
	}
}

// A disk failure is an error, and is never treated as a missing file. That mistake would found a second cluster or
// create a second store key.
func TestFailingDisk(t *testing.T) {
	broken := errors.New("input/output error")
	disk := failing{broken}
	if _, err := datadir.ReadMembership(disk, "data"); !errors.Is(err, broken) {
		t.Errorf("membership: %v", err)
	}
	if _, err := ReadGossipKeys(disk, "data"); !errors.Is(err, broken) {
		t.Errorf("gossip keys: %v", err)
	}
	if _, _, err := OpenSealer(disk, "data", bytes.NewReader(make([]byte, 64))); !errors.Is(err, broken) {
		t.Errorf("store key: %v", err)
	}
}

type failing struct{ err error }

func (f failing) Read(string, int) ([]byte, fs.FileMode, error) { return nil, 0, f.err }

func FuzzGossipKeys(f *testing.F) {
	f.Add(sampleGossipKeys().Encode())
	f.Add([]byte(gossipKeysFormat + "\n0\n\n\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		g, err := decodeGossipKeys(b)
		if err != nil {
			return
		}
		if len(g.Keys) == 0 || len(g.Keys) > gossip.KeyCountMax || !bytes.Equal(g.Encode(), b) {
			t.Errorf("%q is read, and written as %q", b, g.Encode())
		}
	})
}
func (f failing) WriteAtomic(string, []byte, fs.FileMode) error { return f.err }
