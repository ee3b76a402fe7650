//width:31

package key

import (
	"encoding/binary"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/wire"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
)

// The encoding (docs/formats/verifying-key.md): little-endian, every list and text with
// its length first.
const (
	magic         = "RPPVK\x00\x00\x01"
	maxName       = 64
	maxBuses      = 4096
	maxHeightSets = 64
	// MaxBytes bounds an encoded key.
	MaxBytes = 1 << 20
)

// Encode writes the key's only encoding.
func (k *Verifying) Encode() []byte {
	b := []byte(magic)
	u32 := func(v int) { b = binary.LittleEndian.AppendUint32(b, uint32(v)) }
	text := func(s string) { u32(len(s)); b = append(b, s...) }
	flag := func(v bool) {
		if v {
			b = append(b, 1)
		} else {
			b = append(b, 0)
		}
	}
	text(k.Family)
	text(k.Variant)
	u32(int(k.Version))
	u32(int(k.Proof))
	text(k.Field)
	text(k.Profile.Name)
	b = appendParams(b, k.Profile)
	b = append(b, byte(k.Hash))
	b = append(b, k.HashDigest[:]...)
	u32(len(k.Tables))
	for _, t := range k.Tables {
		text(t.Name)
		u32(t.Width)
		u32(t.Publics)
		u32(t.PrepWidth)
		flag(t.MainNext)
		flag(t.PrepNext)
		u32(t.Degree)
		b = append(b, t.Constraints[:]...)
	}
	u32(len(k.Buses))
	for _, s := range k.Buses {
		text(s)
	}
	u32(len(k.Heights))
	for _, h := range k.Heights {
		for _, v := range h { // one for each table
			b = append(b, byte(v))
		}
	}
	u32(len(k.PrepCap))
	for i := range k.PrepCap {
		d := k.PrepCap[i].Bytes()
		b = append(b, d[:]...)
	}
	return b
}

// Decode reads a key. Decoding accepts exactly what Encode writes.
func Decode(b []byte) (*Verifying, error) {
	if len(b) > MaxBytes {
		return nil, fmt.Errorf("%w: %d bytes, but the limit is %d", ErrKey, len(b), MaxBytes)
	}
	d := wire.NewReader(b, ErrKey)
	if string(d.Take(len(magic), "magic")) != magic {
		return nil, fmt.Errorf("%w: magic: not a verifying key of version 1", ErrKey)
	}
	k := &Verifying{}
	k.Family, k.Variant = readName(d, "family"), readName(d, "variant")
	k.Version, k.Proof = d.U32("version"), d.U32("proof version")
	k.Field = readName(d, "field")
	k.Profile = readProfile(d)
	k.Hash = merkle.Kind(d.U8("hash"))
	copy(k.HashDigest[:], d.Take(len(k.HashDigest), "hash digest"))
	for range d.Count("tables", air.MaxTables) {
		t := Table{Name: readName(d, "table name")}
		t.Width = d.Count("width", air.MaxWidth)
		t.Publics = d.Count("publics", air.MaxPublics)
		t.PrepWidth = d.Count("preprocessed width", air.MaxWidth)
		t.MainNext, t.PrepNext = d.Bool("main_next"), d.Bool("preprocessed_next")
		t.Degree = d.Count("degree", 1<<10)
		copy(t.Constraints[:], d.Take(len(t.Constraints), "constraints digest"))
		k.Tables = append(k.Tables, t)
	}
	for range d.Count("buses", maxBuses) {
		k.Buses = append(k.Buses, string(d.Bytes("bus", 4*maxName)))
	}
	for range d.Count("heights", maxHeightSets) {
		var h []int
		for range k.Tables {
			v := int(d.U8("heights"))
			if v > air.MaxLogHeight {
				d.Fail("heights", "above 2^24")
			}
			h = append(h, v)
		}
		k.Heights = append(k.Heights, h)
	}
	readPrepCap(d, k)
	if err := d.End("key"); err != nil {
		return nil, err
	}
	if err := k.check(); err != nil {
		return nil, err
	}
	return k, nil
}

// check refuses keys whose fields are well formed but mean nothing.
func (k *Verifying) check() error {
	f := field.ByName(k.Field)
	p := Params(k.Profile)
	switch {
	case f == nil:
		return fmt.Errorf("%w: field: unknown %q", ErrKey, k.Field)
	case field.ExtOf(f, k.Profile.Degree) == nil:
		return fmt.Errorf("%w: degree: there is no extension field of degree %d", ErrKey, k.Profile.Degree)
	case k.Hash != merkle.Poseidon2 && k.Hash != merkle.Keccak:
		return fmt.Errorf("%w: hash: unknown %d", ErrKey, k.Hash)
	case k.Proof != ProofVersion:
		return fmt.Errorf("%w: proof version: %d, but this software version verifies version %d", ErrKey, k.Proof, ProofVersion)
	}
	if err := p.Validate(); err != nil {
		return fmt.Errorf("%w: %w", ErrKey, err)
	}
	return nil
}

func readName(d *wire.Reader, what string) string { return string(d.Bytes(what, maxName)) }

func readProfile(d *wire.Reader) (p soundness.Profile) {
	p.Name = readName(d, "profile")
	for _, v := range []*int{&p.Degree, &p.LogBlowup, &p.NumQueries, &p.QueryPoWBits, &p.CommitPoWBits, &p.MaxLogArity, &p.CapHeight, &p.LogFinalPolyLen} {
		*v = d.Count("profile", 1<<20)
	}
	return p
}

func readPrepCap(d *wire.Reader, k *Verifying) {
	for range d.Count("preprocessed commitment", 1<<fri.MaxCapHeight) {
		var g merkle.Digest
		for i := range g {
			g[i] = d.U32("preprocessed commitment")
			if f := field.ByName(k.Field); k.Hash == merkle.Poseidon2 && f != nil && g[i] >= f.Modulus() {
				d.Fail("preprocessed commitment", "word not below the modulus")
			}
		}
		k.PrepCap = append(k.PrepCap, g)
	}
}
