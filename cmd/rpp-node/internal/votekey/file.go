package votekey

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strconv"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/network/identity"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/gadget"
)

// format names version 1 of a key's file: docs/formats/signature.md.
const format = "rpp-validator-key-1"

// maxBytes bounds a key's file.
const maxBytes = 4 << 10

// ErrDamaged says that a file is no key, or not the one that it says.
var ErrDamaged = errors.New("damaged validator key: restore it from a backup, or rotate the keys")

// Key is the key of one registration.
type Key struct {
	Epoch  uint64        // in which it is registered
	Public gadget.Digest // root of the signature keys
	VRF    gadget.Digest // root of the VRF secrets
	sign   *signature.Key
}

type file struct {
	Format string        `json:"format"`
	Epoch  uint64        `json:"epoch"`
	Public gadget.Digest `json:"public_key"`
	VRF    gadget.Digest `json:"vrf_root"`
	Seed   []byte        `json:"seed"`
}

// Dir is a folder of keys.
type Dir struct {
	Path string
	Disk identity.FS

	trees func(*file) (*Key, error) // tests that need many keys make smaller ones
}

func (d Dir) file(epoch uint64) string {
	return filepath.Join(d.Path, strconv.FormatUint(epoch, 10)+".validator")
}

// displaced is the name under which a key's file is kept after a newer key took its epoch.
func (d Dir) displaced(epoch uint64, id []byte) string {
	return filepath.Join(d.Path, fmt.Sprintf("%d.%x.validator", epoch, id))
}

// setAside copies the file of an epoch, if there is one, to a name of its own. The secret is never
// destroyed, because a registration whose answer was lost may still turn out to be committed.
func (d Dir) setAside(epoch uint64) error {
	b, _, err := d.Disk.Read(d.file(epoch), maxBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	sum := blake3.Sum256(b)
	id := sum[:] // names a file that is damaged
	var f file
	if json.Unmarshal(b, &f) == nil {
		id = f.Public.AppendCanonical(nil)
	}
	return d.Disk.WriteAtomic(d.displaced(epoch, id), b, 0o600)
}

// Make generates a new key for an epoch. The key is on disk, synced, before Make returns. Make
// never returns a key that was in the folder before: a copy of that key may have signed.
func (d Dir) Make(epoch uint64, random io.Reader) (*Key, error) {
	f := file{Format: format, Epoch: epoch, Seed: make([]byte, 32)}
	if _, err := io.ReadFull(random, f.Seed); err != nil {
		return nil, err
	}
	k, err := d.derive(&f)
	if err != nil {
		return nil, err
	}
	f.Public, f.VRF = k.Public, k.VRF
	b, err := json.MarshalIndent(&f, "", "  ")
	if err != nil {
		return nil, err
	}
	if err := d.setAside(epoch); err != nil {
		return nil, err
	}
	return k, d.Disk.WriteAtomic(d.file(epoch), append(b, '\n'), 0o600)
}

// Load reads the key with that public key, which was made for an epoch. Its error wraps
// fs.ErrNotExist if the folder does not have the key.
func (d Dir) Load(epoch uint64, publicKey []byte) (*Key, error) {
	missing := fmt.Errorf("%s: no key %x: %w", d.Path, publicKey, fs.ErrNotExist)
	for _, name := range []string{d.file(epoch), d.displaced(epoch, publicKey)} {
		switch k, err := d.read(name, epoch); {
		case err == nil && bytes.Equal(k.Public.AppendCanonical(nil), publicKey):
			return k, nil
		case err != nil && !errors.Is(err, fs.ErrNotExist):
			missing = err
		}
	}
	return nil, missing
}

func (d Dir) read(name string, epoch uint64) (*Key, error) {
	b, _, err := d.Disk.Read(name, maxBytes)
	if err != nil {
		return nil, err
	}
	var f file
	dec := json.NewDecoder(bytes.NewReader(b))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&f); err != nil {
		return nil, fmt.Errorf("%s: %w: %w", name, ErrDamaged, err)
	}
	if dec.More() || f.Format != format || f.Epoch != epoch || len(f.Seed) != 32 {
		return nil, fmt.Errorf("%s: %w: format %q, epoch %d, a seed of %d bytes", name, ErrDamaged, f.Format, f.Epoch, len(f.Seed))
	}
	k, err := d.derive(&f)
	if err == nil && (k.Public != f.Public || k.VRF != f.VRF) {
		err = fmt.Errorf("%s: %w: the seed produces a different key", name, ErrDamaged)
	}
	return k, err
}

// derive makes the trees, in about a second.
func (d Dir) derive(f *file) (*Key, error) {
	if d.trees != nil {
		return d.trees(f)
	}
	sign, err := signature.Generate([32]byte(f.Seed), 0, signature.Window{Count: validator.SlotsPerEpoch * int(validator.Duties)})
	if err != nil {
		return nil, err
	}
	secrets, err := vrf.Generate([32]byte(f.Seed), vrf.Whole)
	if err != nil {
		return nil, err
	}
	return &Key{Epoch: f.Epoch, Public: sign.Public(), VRF: secrets.Root(), sign: sign}, nil
}
