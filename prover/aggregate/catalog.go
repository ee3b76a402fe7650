package aggregate

import (
	_ "embed"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"sync"

	"rpp-node/prover/circuit"
	"rpp-node/prover/merkle"
)

// catalogFile lists the programs, because computing their commitments takes seconds. TestCatalog
// checks the last edition, and go generate rewrites it.
//
//go:embed catalog.json
var catalogFile []byte

// edition is the programs of one release. The set of each edition lists the earlier sets that it can adopt.
type edition struct {
	Programs []listing `json:"programs"`
}

// listing describes one program.
type listing struct {
	Name       string   `json:"name"`
	Commitment hexBytes `json:"commitment"`
	// Bits is the proven security of the program's proofs, or that of a lift's leaves if it is lower.
	Bits float64      `json:"bits"`
	Leaf *leafListing `json:"leaf,omitempty"` // of a lift
	// StillSound says that a later edition has replaced the program, but not because it proves false statements.
	// A replaced program without this mark is withdrawn.
	StillSound bool `json:"still_sound,omitempty"`
}

// leafListing names the key of a lift's leaves.
type leafListing struct {
	Family      string   `json:"family"`
	Variant     string   `json:"variant"`
	Version     uint32   `json:"version"`
	Fingerprint hexBytes `json:"fingerprint"`
}

func (l *leafListing) find() (*circuit.Variant, error) {
	return circuit.Find(l.Family, l.Variant, l.Version)
}

// editions returns the catalog, the oldest edition first.
var editions = sync.OnceValue(func() (list []edition) {
	if err := json.Unmarshal(catalogFile, &list); err != nil {
		panic(err) // the file is compiled in
	}
	return list
})

func sealName(hash merkle.Kind) string { return Seal.String() + "/" + hash.String() }

// cap returns the commitment as a system holds it.
func (l *listing) cap() []merkle.Digest {
	var d merkle.Digest
	for i := range d {
		d[i] = binary.LittleEndian.Uint32(l.Commitment[4*i:])
	}
	return []merkle.Digest{d}
}

// hexBytes is a digest that JSON holds in hexadecimal.
type hexBytes [32]byte

func (h hexBytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, h[:]), nil }

func (h *hexBytes) UnmarshalText(text []byte) error {
	if len(text) != hex.EncodedLen(len(h)) {
		return fmt.Errorf("a digest has %d hexadecimal digits, want %d", len(text), hex.EncodedLen(len(h)))
	}
	_, err := hex.Decode(h[:], text)
	return err
}
