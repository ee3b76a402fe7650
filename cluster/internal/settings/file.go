package settings

import (
	"encoding/json"
	"fmt"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

const maxFileBytes = 64 << 10

// checkedFile is a pointer to the contents of a JSON file that has a format and a digest.
type checkedFile interface {
	// header returns the stated format, and whether the stated digest is right.
	header() (format string, intact bool)
}

// load reads a file. The error wraps fs.ErrNotExist if there is none.
func load(disk identity.FS, path, wantFormat string, into checkedFile) error {
	b, _, err := disk.Read(path, maxFileBytes)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	switch format, intact := into.header(); {
	case format != wantFormat:
		return fmt.Errorf("%s has the format %q, but this program reads %q", path, format, wantFormat)
	case !intact:
		return fmt.Errorf("%s: checksum mismatch", path)
	}
	return nil
}

// save writes a file atomically and durably.
func save(disk identity.FS, path string, contents any) error {
	b, err := json.MarshalIndent(contents, "", "  ")
	if err != nil {
		return err
	}
	return disk.WriteAtomic(path, append(b, '\n'), 0o600)
}

func digestOf(contents any) string {
	encoded, _ := json.Marshal(contents) // Texts and numbers always have an encoding.
	return fsm.DigestOf(encoded).String()
}
