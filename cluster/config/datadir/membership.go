package datadir

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// membershipFormat names the version of the file format.
const membershipFormat = "rpp-member-1"

// MaxMembershipBytes is the size limit of the membership file.
const MaxMembershipBytes = 64 << 10

// Membership is what a node knows about its cluster before it has contacted any other node. See
// docs/formats/member.md.
type Membership struct {
	Format        string   `json:"format"`
	Cluster       string   `json:"cluster"`
	Name          string   `json:"name"`
	Role          string   `json:"role"`
	ChainID       uint64   `json:"chain_id"`
	SecurityFloor float64  `json:"security_floor"`
	Founder       bool     `json:"founder"`
	Logged        bool     `json:"logged"` // the Raft log has entries, and must never be empty again
	Voters        []string `json:"voters"` // host:port of the API
	Seeds         []string `json:"seeds"`  // host:port of gossip
	Digest        string   `json:"digest"` // of the file, computed with this field empty
}

// ErrNotMember means that a data directory does not belong to a cluster yet.
var ErrNotMember = errors.New("this data directory belongs to no cluster: create a cluster with 'rpp-node init', or join one with 'rpp-node join'")

// ReadMembership reads the membership file of a data directory. It returns ErrNotMember if the file is missing.
func ReadMembership(disk identity.FS, data string) (*Membership, error) {
	b, _, err := disk.Read(Dir(data).MembershipFile(), MaxMembershipBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotMember
	}
	if err != nil {
		return nil, err
	}
	m, err := DecodeMembership(b)
	if err != nil {
		return nil, fault.New(fault.CodeIdentityFile, "%s: %w", Dir(data).MembershipFile(), err)
	}
	return m, nil
}

// DecodeMembership parses a membership file. It accepts only the exact bytes that Encode produces, so that a
// damaged name or number is detected.
func DecodeMembership(b []byte) (*Membership, error) {
	m := &Membership{}
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(m); err != nil {
		return nil, err
	}
	if m.Format != membershipFormat {
		return nil, fmt.Errorf("the file has format %q, but this software version reads %q", m.Format, membershipFormat)
	}
	if again, err := m.Encode(); err != nil || !bytes.Equal(again, b) {
		return nil, errors.New("checksum mismatch: the file is damaged or was edited")
	}
	return m, nil
}

// Encode returns the content of the membership file, including its digest.
func (m *Membership) Encode() ([]byte, error) {
	c := *m
	c.Format, c.Digest = membershipFormat, ""
	if c.Voters == nil {
		c.Voters = []string{}
	}
	if c.Seeds == nil {
		c.Seeds = []string{}
	}
	b, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return nil, err
	}
	sum := blake3.Sum256(append(b, '\n'))
	c.Digest = hex.EncodeToString(sum[:])
	b, err = json.MarshalIndent(c, "", "  ")
	return append(b, '\n'), err
}

// Write writes the membership file atomically and durably.
func (m *Membership) Write(disk identity.FS, data string) error {
	b, err := m.Encode()
	if err != nil {
		return err
	}
	return disk.WriteAtomic(Dir(data).MembershipFile(), b, 0o600)
}

// ParseRole returns the role with which the member joined.
func (m *Membership) ParseRole() (identity.Role, error) { return identity.ParseRole(m.Role) }
