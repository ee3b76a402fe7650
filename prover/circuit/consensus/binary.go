package consensus

import (
	"encoding/binary"
	"slices"

	"rpp-node/prover/chain/validator"
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
)

var binaryHeader = witness.Header{Family: Family, Magic: WitnessMagic, Version: 1}

// WitnessMagic begins a witness file in the binary form.
const WitnessMagic = "rpp-wcns"

// Bytes of the parts of a witness.
const (
	voteBytes   = gadget.DigestBytes + 3*8 + 2 + 1 + 1
	recordBytes = 3*gadget.DigestBytes + 8
	ballotBytes = 2 + witness.SignatureBytes + (1+vrf.Depth)*gadget.DigestBytes
)

// MaxBinaryBytes bounds a witness in binary.
const MaxBinaryBytes = witness.HeaderMax + voteBytes + gadget.DigestBytes + 4*2 +
	maxValidators*(recordBytes+ballotBytes) + (maxWitnesses+maxReputation)*gadget.DigestBytes

// AppendBinary appends w in binary: little-endian, without padding. w must pass Check.
func (w *Witness) AppendBinary(b []byte) []byte {
	count := func(n int) { b = binary.LittleEndian.AppendUint16(b, uint16(n)) }
	b = slices.Grow(b, witness.HeaderMax+voteBytes+gadget.DigestBytes+4*2+
		len(w.Set)*recordBytes+len(w.Ballots)*ballotBytes+(len(w.Witnesses)+len(w.Reputation))*gadget.DigestBytes)
	b = binaryHeader.Append(b, w.Variant)
	b = w.Vote.Block.AppendCanonical(b)
	for _, v := range []uint64{w.Vote.Chain, w.Vote.Height, w.Vote.Epoch} {
		b = binary.LittleEndian.AppendUint64(b, v)
	}
	b = binary.LittleEndian.AppendUint16(b, w.Vote.Slot)
	b = append(b, w.Vote.Round, byte(w.Vote.Phase))
	b = w.Randomness.AppendCanonical(b)
	count(len(w.Set))
	for i := range w.Set {
		r := &w.Set[i]
		b = witness.AppendDigests(b, []gadget.Digest{r.Address, r.Key, r.VRF})
		b = binary.LittleEndian.AppendUint64(b, r.Power)
	}
	count(len(w.Ballots))
	for i := range w.Ballots {
		l := &w.Ballots[i]
		b = binary.LittleEndian.AppendUint16(b, l.Validator)
		b = witness.AppendSignature(b, &l.Signature)
		b = l.VRF.Secret.AppendCanonical(b)
		b = witness.AppendDigests(b, l.VRF.Path[:])
	}
	for _, list := range [][]gadget.Digest{w.Witnesses, w.Reputation} {
		count(len(list))
		b = witness.AppendDigests(b, list)
	}
	return b
}

// DecodeBinary reads what AppendBinary wrote, and nothing else: a witness has one binary
// form.
func DecodeBinary(data []byte) (*Witness, error) {
	r, variant := witness.OpenBinary(data, MaxBinaryBytes, ErrWitness, &binaryHeader)
	w := &Witness{
		Variant: variant,
		Vote: validator.Vote{
			Block:  r.Digest("block"),
			Chain:  r.Uint64("chain"),
			Height: r.Uint64("height"),
			Epoch:  r.Uint64("epoch"),
			Slot:   r.Uint16("slot"),
			Round:  r.Uint8("round"),
			Phase:  validator.Phase(r.Uint8("phase")),
		},
		Randomness: r.Digest("randomness"),
		Set:        make([]validator.Record, r.Count("set", maxValidators)),
	}
	for i := range w.Set {
		w.Set[i] = validator.Record{
			Address: r.Digest("set.address"), Key: r.Digest("set.key"), VRF: r.Digest("set.vrf"), Power: r.Uint64("set.power"),
		}
	}
	w.Ballots = make([]Ballot, r.Count("ballots", maxValidators))
	for i := range w.Ballots {
		b := &w.Ballots[i]
		b.Validator = r.Uint16("ballots.validator")
		r.Signature("ballots.signature", &b.Signature)
		b.VRF.Secret = r.Digest("ballots.vrf.secret")
		r.Digests("ballots.vrf.path", b.VRF.Path[:])
	}
	w.Witnesses = make([]gadget.Digest, r.Count("witnesses", maxWitnesses))
	r.Digests("witnesses", w.Witnesses)
	w.Reputation = make([]gadget.Digest, r.Count("reputation", maxReputation))
	r.Digests("reputation", w.Reputation)
	if err := r.Close(); err != nil {
		return nil, err
	}
	return w.checked()
}
