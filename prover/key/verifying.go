//width:31

package key

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
)

// ProofVersion is the version of everything about proofs that a key does not say
// otherwise: the protocol and its encoding at the pinned upstream commit.
const ProofVersion = 1

// Table is what a key says of one table.
type Table struct {
	Name               string
	Width, Publics     int
	PrepWidth          int
	MainNext, PrepNext bool
	Degree             int // of its constraints, those of its lookups included
	Constraints        Digest
}

// Verifying is a verifying key.
type Verifying struct {
	Family  string
	Variant string
	// Version is the circuit's, raised whenever its constraints change.
	Version    uint32
	Proof      uint32
	Field      string
	Profile    soundness.Profile
	Hash       merkle.Kind
	HashDigest Digest
	Tables     []Table
	Buses      []string
	Heights    [][]int // allowed vectors of log heights
	PrepCap    []merkle.Digest
}

// The ways in which a key can be wrong.
var (
	ErrKey      = errors.New("key: invalid verifying key")
	ErrMismatch = errors.New("key: the key does not match the circuit")
	ErrHeights  = errors.New("key: the key does not allow these table heights")
)

// Describe fills in what follows from a circuit and its parameters; the preprocessed
// commitment is taken from s. Own computes it.
func Describe(family, variant string, version uint32, s *system.System, p soundness.Profile, heights [][]int) *Verifying {
	k := &Verifying{
		Family: family, Variant: variant, Version: version, Proof: ProofVersion,
		Field: s.Ext.Base.Name(), Profile: p, Hash: s.Hash, HashDigest: hashDigest(s.Hash, s.Ext.Base),
		Buses: s.Layout.BusNames, Heights: heights, PrepCap: s.PrepCap,
	}
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		d := t.BaseDegree(t.Degrees(s.Circuit.Field))
		for _, c := range s.Layout.Tables[i].Columns {
			d = max(d, c.Degree)
		}
		k.Tables = append(k.Tables, Table{
			Name: t.Name, Width: t.Width, Publics: t.Publics, PrepWidth: t.PrepWidth,
			MainNext: t.MainNext, PrepNext: t.PrepNext, Degree: d, Constraints: constraintsDigest(s.Circuit.Field, t),
		})
	}
	return k
}

// Fingerprint is the digest of the key's encoding.
func (k *Verifying) Fingerprint() Digest { return blake3.Sum256(k.Encode()) }

// String writes a digest in hexadecimal.
func (d Digest) String() string { return hex.EncodeToString(d[:]) }

// Params are the low-degree test's parameters of a profile.
func Params(p soundness.Profile) fri.Params {
	return fri.Params{
		LogBlowup: p.LogBlowup, LogFinalPolyLen: p.LogFinalPolyLen, MaxLogArity: p.MaxLogArity,
		NumQueries: p.NumQueries, CommitPoWBits: p.CommitPoWBits, QueryPoWBits: p.QueryPoWBits, CapHeight: p.CapHeight,
	}
}

// System makes the system that the key is for, on a chain, from the circuit that the
// program has for the key's family, after checking that the key is that circuit's: what the
// circuit decides is computed from it, the preprocessed commitment too, and nothing is taken
// from the key. Which heights and parameters the circuit may have is for the caller to know
// (derive.System).
func (k *Verifying) System(c *air.Circuit, chainID uint64) (*system.System, error) {
	x := field.ExtOf(c.Field, k.Profile.Degree)
	s, err := system.New(c, x, k.Hash, Params(k.Profile), k.seed(c.Field, chainID))
	if err != nil {
		return nil, err
	}
	if len(k.Heights) == 0 {
		return nil, k.mismatch("heights")
	}
	for _, h := range k.Heights { // they bound what is computed below, too
		if err := s.CheckHeights(h); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrMismatch, err)
		}
	}
	own := Own(k.Family, k.Variant, k.Version, s, k.Profile, k.Heights, device.NewCPU(1))
	if part := k.Differs(own); part != "" {
		return nil, k.mismatch(part)
	}
	return s, nil
}

func (k *Verifying) mismatch(part string) error {
	return fmt.Errorf("%w: %s/%s version %d has a different %s; derive the key again, or use the software version that made it", ErrMismatch, k.Family, k.Variant, k.Version, part)
}

// Differs names the first part in which two keys differ, empty if they are equal.
func (k *Verifying) Differs(other *Verifying) string {
	if k.Fingerprint() == other.Fingerprint() {
		return ""
	}
	for _, c := range []struct {
		part string
		same bool
	}{
		{"name", k.Family == other.Family && k.Variant == other.Variant},
		{"version", k.Version == other.Version && k.Proof == other.Proof},
		{"field", k.Field == other.Field},
		{"profile", k.Profile == other.Profile},
		{"hash", k.Hash == other.Hash && k.HashDigest == other.HashDigest},
		{"list of buses", slices.Equal(k.Buses, other.Buses)},
		{"list of heights", slices.EqualFunc(k.Heights, other.Heights, slices.Equal)},
		{"preprocessed commitment", slices.Equal(k.PrepCap, other.PrepCap)},
	} {
		if !c.same {
			return c.part
		}
	}
	return "set of tables or constraints"
}

// CheckHeights refuses heights that the key does not list.
func (k *Verifying) CheckHeights(logHeights []int) error {
	for _, h := range k.Heights {
		if slices.Equal(h, logHeights) {
			return nil
		}
	}
	return fmt.Errorf("%w: the heights are %v, but the key allows %v", ErrHeights, logHeights, k.Heights)
}

// Analyse gives the bits of the weakest proofs that the key allows (not always the tallest:
// the query term of a low table is the worse); the caller has made the system from the key.
func (k *Verifying) Analyse(s *system.System) (soundness.Report, error) {
	var worst soundness.Report
	for i, h := range k.Heights {
		r, err := Analyse(s, h)
		if err != nil {
			return r, err
		}
		if i == 0 || r.Proven().Bits() < worst.Proven().Bits() {
			worst = r
		}
	}
	return worst, nil
}
