package secrets

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"strconv"
	"strings"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/network/identity"
)

// GossipKeys holds a node's gossip keys, with the active key first, and the version of the rotation that
// introduced the active key.
type GossipKeys struct {
	Version uint64
	Keys    gossip.Keys
}

// Format prints the version but no key. A struct that has GossipKeys in an unexported field must hide the keys
// itself, because fmt does not call this method there.
func (g GossipKeys) Format(f fmt.State, _ rune) { fmt.Fprintf(f, "version %d: %v", g.Version, g.Keys) }

// LogValue returns the same text as Format.
func (g GossipKeys) LogValue() slog.Value { return slog.StringValue(fmt.Sprint(g)) }

// gossipKeysFormat is the first line of the file.
const gossipKeysFormat = "rpp-gossip-keys-1"

// ReadGossipKeys reads the gossip key file. See docs/formats/member.md.
func ReadGossipKeys(disk identity.FS, l datadir.Dir) (GossipKeys, error) {
	b, mode, err := disk.Read(l.GossipKeysFile(), maxGossipKeysBytes)
	if err != nil {
		return GossipKeys{}, err
	}
	if mode.Perm()&0o077 != 0 {
		return GossipKeys{}, openToOthers(l.GossipKeysFile(), mode)
	}
	g, err := decodeGossipKeys(b)
	if err != nil {
		return g, fault.New(fault.CodeIdentityFile, "%s: %w", l.GossipKeysFile(), err)
	}
	return g, nil
}

func openToOthers(file string, mode fs.FileMode) error {
	return fault.New(fault.CodeIdentityFile, "%s: mode %04o gives other users access to the file: run chmod 600 on it", file, mode.Perm())
}

// decodeGossipKeys accepts only the exact bytes that Encode produces.
func decodeGossipKeys(b []byte) (GossipKeys, error) {
	var g GossipKeys
	lines := strings.Split(string(b), "\n")
	if lines[0] != gossipKeysFormat {
		return g, fmt.Errorf("the file does not begin with %q", gossipKeysFormat)
	}
	// The lines are the format, the version, the keys and the digest. Nothing follows the last newline.
	if len(lines) < 5 || len(lines) > 4+gossip.KeyCountMax {
		return g, fmt.Errorf("the file has %d lines, but must contain 1 to %d keys", len(lines)-1, gossip.KeyCountMax)
	}
	var err error
	if g.Version, err = strconv.ParseUint(lines[1], 10, 64); err != nil {
		return GossipKeys{}, errors.New("the second line is not a version number")
	}
	for _, line := range lines[2 : len(lines)-2] {
		key, err := hex.DecodeString(line)
		if err != nil || len(key) != gossip.KeyBytes {
			return GossipKeys{}, fmt.Errorf("a key is not %d bytes in hexadecimal", gossip.KeyBytes)
		}
		g.Keys = append(g.Keys, key)
	}
	if !bytes.Equal(g.Encode(), b) {
		return GossipKeys{}, errors.New("checksum mismatch: the file is damaged or was edited")
	}
	return g, nil
}

// Encode returns the content of the file. The digest in it reveals nothing, because the keys are random.
func (g GossipKeys) Encode() []byte {
	text := gossipKeysFormat + "\n" + strconv.FormatUint(g.Version, 10) + "\n"
	for _, k := range g.Keys {
		text += hex.EncodeToString(k) + "\n"
	}
	sum := blake3.Sum256([]byte(text))
	return []byte(text + hex.EncodeToString(sum[:]) + "\n")
}

// Write writes the gossip key file atomically. Only its owner can read it.
func (g GossipKeys) Write(disk identity.FS, l datadir.Dir) error {
	return disk.WriteAtomic(l.GossipKeysFile(), g.Encode(), 0o600)
}
