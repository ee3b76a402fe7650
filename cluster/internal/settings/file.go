package settings

import (
	"encoding/json"
	"fmt"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

const maxFileBytes = 64 << 10

const appliedFormat = "rpp-applied-1"

// appliedFile is a node's copy of the settings. See docs/formats/member.md.
type appliedFile struct {
	Format string `json:"format"`
	Applied
	Digest string `json:"digest"`
}

func (a Applied) file() appliedFile {
	f := appliedFile{Format: appliedFormat, Applied: a}
	encoded, _ := json.Marshal(f) // Texts and numbers always have an encoding.
	f.Digest = fsm.DigestOf(encoded).String()
	return f
}

// LoadApplied reads the values that a node last knew to apply. The error wraps fs.ErrNotExist if it has none.
func LoadApplied(disk identity.FS, dir datadir.Dir) (Applied, error) {
	return loadFrom(disk, dir.AppliedFile())
}

func loadFrom(disk identity.FS, path string) (Applied, error) {
	b, _, err := disk.Read(path, maxFileBytes)
	if err != nil {
		return Applied{}, err
	}
	var f appliedFile
	switch err := json.Unmarshal(b, &f); {
	case err != nil:
		return Applied{}, fmt.Errorf("%s: %w", path, err)
	case f.Format != appliedFormat:
		return Applied{}, fmt.Errorf("%s has the format %q, but this program reads %q", path, f.Format, appliedFormat)
	case f.Digest != f.file().Digest:
		return Applied{}, fmt.Errorf("%s: checksum mismatch", path)
	}
	return Applied{Values: f.Values.Valid(), Overridden: f.Overridden}, nil
}

// Save writes the node's copy of the settings atomically and durably.
func (a Applied) Save(disk identity.FS, dir datadir.Dir) error {
	return a.saveTo(disk, dir.AppliedFile())
}

func (a Applied) saveTo(disk identity.FS, path string) error {
	b, err := json.MarshalIndent(a.file(), "", "  ")
	if err != nil {
		return err
	}
	return disk.WriteAtomic(path, append(b, '\n'), 0o600)
}
