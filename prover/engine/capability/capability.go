//width:any

package capability

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"

	"rpp-node/prover/internal/formats"
)

// Set is a set of features of users' circuits. The built-in families need none of them.
type Set uint64

// The features. Every user's circuit needs the feature of its hash suite.
const (
	Poseidon2 Set = 1 << iota
	Keccak
	Poseidon2W16
	KeccakBytes
	OwnConstants // of Poseidon2
	Periodic
	Hiding
	Degree8
	WideQuotient // a quotient with more chunks than the blow-up
	Oversize     // a size that is outside the limits below
	// Original lacks the features from here on.
	OtherSalts // salts that are shorter or longer than the usual ones
	Hiding07   // hiding in format 0.7
	SHA256     // in the Merkle trees or in the transcript
	BLAKE3     // likewise
	Goldilocks // with any of its Poseidon2 suites
	// Renewal is no feature of a circuit, so no record has it. A device announces with it that its software renews the
	// blinding messages of a hiding proof, and refuses a weak seed.
	Renewal
	end
)

// Each proof format after the original formats is a feature. Its bit follows from the format's place in the table of formats.
const (
	formatShift     = 48
	originalFormats = 2

	laterFormats Set = (1<<formats.Count - 1<<originalFormats) << formatShift
)

// OfFormat returns the feature of a system.Format, or 0 if the format needs no feature.
func OfFormat(format uint8) Set { return Set(1) << (formatShift + format) & laterFormats }

// FormatLogVersion returns the version of a cluster's log that the proof formats in a set need.
func (have Set) FormatLogVersion() (version uint32) {
	for format := range uint8(formats.Count) {
		if have&OfFormat(format) != 0 {
			version = max(version, formats.Of(format).LogVersion)
		}
	}
	return version
}

// What the devices of this release run.
const (
	CPU = (end - 1) | laterFormats
	GPU = CPU &^ Oversize
)

// Original has the features for which the stored record of a circuit can have more than one shard.
const Original = Oversize<<1 - 1

// The limits above which a circuit is Oversize. They keep a GPU's grids and indices in range, and
// they bound the time of one thread, which hashes a whole leaf and evaluates a whole table.
const (
	// MaxColumns bounds the columns of all matrices of one commitment, including random columns and
	// salts. It also bounds the periodic columns of one table.
	MaxColumns = 1<<16 - 1
	// MaxOperations bounds the Operations of one table.
	MaxOperations = 1 << 20
	MaxQueries    = 1 << 10
	MaxLogArity   = 12
)

// names describe the features in the order of their bits.
var names = [...]string{
	"the hash suite poseidon2", "the hash suite keccak", "the hash suite poseidon2-w16", "the hash suite keccak-bytes",
	"its own Poseidon2 constants", "periodic columns", "hiding", "an extension of degree 8",
	"a quotient with more chunks than the blow-up", "a size or a FRI parameter that is outside the limits of the GPU kernels",
	"salts of fewer than 4 or more than 8 elements", "hiding in format 0.7",
	"the hash SHA-256", "the hash BLAKE3", "the field Goldilocks", "blinding that the prover must renew",
}

// First describes the first feature of a set, which must not be empty. The proof format and the field come before all
// other features.
func (have Set) First() string {
	bit := bits.TrailingZeros64(uint64(cmp.Or(have&laterFormats, have&Goldilocks, have)))
	switch {
	case bit >= formatShift:
		return "the proof format " + formats.Of(uint8(bit-formatShift)).Name
	case bit >= len(names):
		return "a feature of a newer release"
	}
	return names[bit]
}

// ErrUnsupported is wrapped by the error of Check.
var ErrUnsupported = errors.New("the device does not support the circuit")

// Check returns nil if a device with these features can run a circuit that has these needs. Otherwise, the error names
// the first feature that the device lacks.
func (have Set) Check(needs Set) error {
	if lacks := needs &^ have; lacks != 0 {
		return fmt.Errorf("%w, which has %s", ErrUnsupported, lacks.First())
	}
	return nil
}
