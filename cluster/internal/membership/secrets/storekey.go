package secrets

import (
	"bytes"
	"errors"
	"io"
	"io/fs"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/store/artifact"
)

// storeKeyBytes is the size of the file: the key and its digest.
const storeKeyBytes = artifact.StoreKeyBytes + 32

// OpenSealer reads the store key, or creates it if the file is missing. made reports whether the key is new.
func OpenSealer(disk identity.FS, l datadir.Dir, random io.Reader) (s *artifact.Sealer, made bool, err error) {
	b, mode, err := disk.Read(l.StoreKeyFile(), storeKeyBytes)
	if made = errors.Is(err, fs.ErrNotExist); made {
		if b, err = newStoreKey(random); err == nil {
			err = disk.WriteAtomic(l.StoreKeyFile(), b, 0o600)
		}
	} else if err == nil && mode.Perm()&0o077 != 0 {
		err = openToOthers(l.StoreKeyFile(), mode)
	}
	if err != nil {
		return nil, false, err
	}
	defer clear(b)
	key, ok := storeKeyOf(b)
	if !ok {
		return nil, false, fault.New(fault.CodeIdentityFile, "%s: checksum mismatch; delete the file, and this node will create a new key and fetch its witnesses from the other voters", l.StoreKeyFile())
	}
	s, err = artifact.NewSealer(key)
	return s, made, err
}

// ReadSealer reads the store key of a stopped node. It never creates the key.
func ReadSealer(disk identity.FS, l datadir.Dir) (*artifact.Sealer, error) {
	b, _, err := disk.Read(l.StoreKeyFile(), storeKeyBytes)
	if err != nil {
		return nil, err
	}
	defer clear(b)
	key, ok := storeKeyOf(b)
	if !ok {
		return nil, fault.New(fault.CodeIdentityFile, "%s: checksum mismatch", l.StoreKeyFile())
	}
	return artifact.NewSealer(key)
}

func newStoreKey(random io.Reader) ([]byte, error) {
	b := make([]byte, artifact.StoreKeyBytes, storeKeyBytes)
	if _, err := io.ReadFull(random, b); err != nil {
		return nil, err
	}
	sum := blake3.Sum256(b)
	return append(b, sum[:]...), nil
}

// storeKeyOf returns the key in the content of the file, and reports whether its checksum is correct.
func storeKeyOf(b []byte) (key []byte, ok bool) {
	if len(b) != storeKeyBytes {
		return nil, false
	}
	sum := blake3.Sum256(b[:artifact.StoreKeyBytes])
	return b[:artifact.StoreKeyBytes], bytes.Equal(sum[:], b[artifact.StoreKeyBytes:])
}
