package secrecy

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/platform/plaintext"
)

// Seed is the secret from which the masks of a hiding proof are derived.
type Seed = [mask.SeedBytes]byte

// NewSeed draws a seed from the operating system.
func NewSeed() *Seed {
	seed := new(Seed)
	rand.Read(seed[:]) // It ends the program instead of returning an error.
	return seed
}

// ReadSeed reads a seed from a file, or from standard input if name is -. It refuses a seed that is
// clearly not random. No error shows any part of the contents.
func ReadSeed(name string) (*Seed, error) {
	seed, err := readAnySeed(name)
	if err != nil {
		return nil, err
	}
	if err := mask.CheckSeed(seed); err != nil {
		return nil, fmt.Errorf("%s: %w, and they must be random, but %w; create a seed with 'head -c 32 /dev/urandom', or omit the flag", name, exit.ErrSeedFile, err)
	}
	return seed, nil
}

func readAnySeed(name string) (*Seed, error) {
	in, err := fileio.Open(name)
	if errors.Is(err, fs.ErrNotExist) && parseHex(filepath.Base(name)) != nil {
		return nil, fmt.Errorf("%w, but the argument looks like the seed itself; pass the name of a file, because other users can read a command line", exit.ErrSeedFile)
	}
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if len(in.Head) == mask.SeedBytes {
		return (*Seed)(in.Head), nil
	}
	if err := plaintext.CheckMark(in.Head); err != nil {
		return nil, fmt.Errorf("%s: %w, but %w", name, exit.ErrSeedFile, err)
	}
	found := "is much longer"
	if len(in.Head) < fileio.HeadBytes {
		// The decoder's error is dropped, because it quotes a byte of the file.
		if text, err := plaintext.UTF8(in.Head); err == nil {
			if seed := parseHex(string(text)); seed != nil {
				return seed, nil
			}
		}
		found = fmt.Sprintf("has %d bytes that are neither", len(in.Head))
	}
	return nil, fmt.Errorf("%s: %w, but this file %s; create a seed with 'head -c 32 /dev/urandom', or omit the flag", name, exit.ErrSeedFile, found)
}

// parseHex returns the seed that a text spells, or nil. It ignores white space, because tools such
// as xxd and od break their lines and separate the bytes.
func parseHex(text string) *Seed {
	digits := strings.TrimPrefix(strings.Join(strings.Fields(text), ""), "0x")
	b, err := hex.DecodeString(digits)
	if err != nil || len(b) != mask.SeedBytes {
		return nil
	}
	return (*Seed)(b)
}
