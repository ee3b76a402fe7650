package remembered

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
)

// Variable names the directory of the files, or is "off".
const Variable = "RPP_REMEMBER"

// ErrOff means that there is no directory for the files.
var ErrOff = errors.New("no identity can be remembered, because " + Variable + " is off or HOME is not set")

const (
	identityFile   = "identity.json"
	identityFormat = "rpp-remembered-1"
	maxFileBytes   = 64 << 10
)

type identityRecord struct {
	Format    string `json:"format"`
	Directory string `json:"directory"`
}

// IsOn reports whether there is a directory for the files.
func IsOn() bool {
	_, err := pathOf(identityFile)
	return err == nil
}

// Identity returns the directory of the remembered identity, or an empty string if there is none.
func Identity() (string, error) {
	var r identityRecord
	err := read(identityFile, identityFormat, &r, &r.Format)
	if errors.Is(err, ErrOff) || errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return r.Directory, err
}

// SetIdentity remembers the directory of an identity, and replaces any earlier directory.
func SetIdentity(dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	return write(identityFile, identityRecord{Format: identityFormat, Directory: dir})
}

// Forget removes the record of the remembered identity, if there is one. The identity's own files stay.
func Forget() error {
	path, err := pathOf(identityFile)
	if err == nil {
		err = os.Remove(path)
	}
	if errors.Is(err, ErrOff) || errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// pathOf returns the path of one of the files, or ErrOff.
func pathOf(name string) (string, error) {
	dir := os.Getenv(Variable)
	on, isSwitch := cli.Switch(dir)
	switch {
	case isSwitch && !on:
		return "", ErrOff
	case isSwitch || dir == "":
		settings, err := os.UserConfigDir()
		if err != nil {
			return "", ErrOff
		}
		return filepath.Join(settings, "rpp-node", name), nil
	}
	dir, err := cli.ExpandHome(dir)
	return filepath.Join(dir, name), err
}

// read decodes a file into record, and checks the record's field format.
func read(name, wantFormat string, record any, format *string) error {
	path, err := pathOf(name)
	if err != nil {
		return err
	}
	b, _, err := identity.OS.Read(path, maxFileBytes)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, record); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	if *format != wantFormat {
		return fmt.Errorf("%s: unsupported format %q; this version reads %q", path, *format, wantFormat)
	}
	return nil
}

func write(name string, record any) error {
	path, err := pathOf(name)
	if err != nil {
		return err
	}
	b, err := json.MarshalIndent(record, "", "  ")
	if err != nil {
		return err
	}
	return identity.OS.WriteAtomic(path, append(b, '\n'), 0o600)
}
