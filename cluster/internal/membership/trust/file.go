package trust

import (
	"bytes"
	"errors"
	"io/fs"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

const (
	// fileHeader is the magic and the version.
	fileHeader   = "RPPTRUST\x01\x00\x00\x00"
	fileBytesMax = 4 << 20
)

// Save stores the record durably.
func (r *Record) Save(disk identity.FS, path string) error {
	file := append([]byte(fileHeader), marshal(r.message)...)
	digest := fsm.DigestOf(file)
	return disk.WriteAtomic(path, append(file, digest[:]...), 0o600)
}

// Load reads a stored record. It returns the empty record if the file is missing, and also with an error.
func Load(disk identity.FS, path string) (*Record, error) {
	empty := New(&internalv1.TrustRecord{})
	file, _, err := disk.Read(path, fileBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return empty, nil
	}
	if err != nil {
		return empty, err
	}
	end := len(file) - len(fsm.Digest{})
	m := &internalv1.TrustRecord{}
	switch {
	case end < len(fileHeader) || !bytes.HasPrefix(file, []byte(fileHeader)):
		return empty, unusable(path, "is not a trust record of version 1")
	case fsm.DigestOf(file[:end]) != fsm.Digest(file[end:]) || proto.Unmarshal(file[len(fileHeader):end], m) != nil:
		return empty, unusable(path, "is damaged")
	}
	return New(m), nil
}

func unusable(path, why string) error {
	err := fault.New(fault.CodeIdentityFile, "%s %s", path, why)
	err.Remedy = "the node replaces the file by itself, so do not restore an older copy"
	return err
}
