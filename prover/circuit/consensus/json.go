package consensus

import (
	"fmt"

	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
)

// WitnessFormat names the version of both encodings of a witness.
const WitnessFormat = "rpp-witness-consensus-1"

// MaxJSONBytes bounds a witness in JSON, white space included.
const MaxJSONBytes = 4 << 20

// AppendJSON appends w in its one canonical JSON text, a validator, a ballot, a digest a
// line.
func (w *Witness) AppendJSON(b []byte) []byte {
	v := &w.Vote
	b = fmt.Appendf(b, "{\n  \"format\": %q,\n  \"variant\": %q,\n", WitnessFormat, w.Variant)
	b = fmt.Appendf(b, "  \"vote\": {\"block\": \"%s\", \"chain\": %d, \"height\": %d, \"epoch\": %d, \"slot\": %d, \"round\": %d, \"phase\": %d},\n",
		v.Block, v.Chain, v.Height, v.Epoch, v.Slot, v.Round, v.Phase)
	b = fmt.Appendf(b, "  \"randomness\": \"%s\",\n", w.Randomness)
	b = appendLines(b, "set", len(w.Set), func(b []byte, i int) []byte {
		r := &w.Set[i]
		return fmt.Appendf(b, "{\"address\": \"%s\", \"key\": \"%s\", \"vrf\": \"%s\", \"power\": %d}", r.Address, r.Key, r.VRF, r.Power)
	})
	b = appendLines(append(b, ",\n"...), "ballots", len(w.Ballots), func(b []byte, i int) []byte {
		l := &w.Ballots[i]
		b = fmt.Appendf(b, "{\"validator\": %d, \"signature\": ", l.Validator)
		b = witness.AppendSignatureJSON(b, &l.Signature)
		b = fmt.Appendf(b, ", \"vrf\": {\"secret\": \"%s\", \"path\": ", l.VRF.Secret)
		return append(witness.AppendDigestsJSON(b, l.VRF.Path[:]), "}}"...)
	})
	for _, list := range []struct {
		key     string
		digests []gadget.Digest
	}{{"witnesses", w.Witnesses}, {"reputation", w.Reputation}} {
		b = appendLines(append(b, ",\n"...), list.key, len(list.digests), func(b []byte, i int) []byte {
			return fmt.Appendf(b, "\"%s\"", list.digests[i])
		})
	}
	return append(b, "\n}\n"...)
}

// appendLines appends a key with an array of n elements, each on a line.
func appendLines(b []byte, key string, n int, element func(b []byte, i int) []byte) []byte {
	b = fmt.Appendf(b, "  \"%s\": [", key)
	for i := range n {
		if i > 0 {
			b = append(b, ',')
		}
		b = element(append(b, "\n    "...), i)
	}
	if n > 0 {
		b = append(b, "\n  "...)
	}
	return append(b, ']')
}

// DecodeJSON reads a witness in JSON. Keys may stand in any order; each must stand
// exactly once, spelt exactly, and no other may.
func DecodeJSON(data []byte) (*Witness, error) {
	w := &Witness{Set: []validator.Record{}, Ballots: []Ballot{}, Witnesses: []gadget.Digest{}, Reputation: []gadget.Digest{}}
	err := witness.ReadJSON(data, MaxJSONBytes, ErrWitness, func(r *witness.JSON) []witness.Field {
		return []witness.Field{
			r.Format(WitnessFormat),
			r.String("variant", &w.Variant),
			{Key: "vote", Read: func(path string) error { return readVote(r, path, &w.Vote) }},
			r.Digest("randomness", &w.Randomness),
			list(r, "set", maxValidators, &w.Set, readRecord),
			list(r, "ballots", maxValidators, &w.Ballots, readBallot),
			list(r, "witnesses", maxWitnesses, &w.Witnesses, (*witness.JSON).DigestAt),
			list(r, "reputation", maxReputation, &w.Reputation, (*witness.JSON).DigestAt),
		}
	})
	if err != nil {
		return nil, err
	}
	return w.checked()
}

// list is a field with up to limit elements.
func list[T any](r *witness.JSON, key string, limit int, all *[]T, read func(r *witness.JSON, path string, v *T) error) witness.Field {
	return witness.Field{Key: key, Read: func(path string) error {
		return r.Array(path, limit, func(path string) error {
			var v T
			err := read(r, path, &v)
			*all = append(*all, v)
			return err
		})
	}}
}

func readVote(r *witness.JSON, path string, v *validator.Vote) error {
	return r.Object(path, []witness.Field{
		r.Digest("block", &v.Block),
		witness.Uint(r, "chain", &v.Chain),
		witness.Uint(r, "height", &v.Height),
		witness.Uint(r, "epoch", &v.Epoch),
		witness.Uint(r, "slot", &v.Slot),
		witness.Uint(r, "round", &v.Round),
		witness.Uint(r, "phase", &v.Phase),
	})
}

func readRecord(r *witness.JSON, path string, v *validator.Record) error {
	return r.Object(path, []witness.Field{
		r.Digest("address", &v.Address),
		r.Digest("key", &v.Key),
		r.Digest("vrf", &v.VRF),
		witness.Uint(r, "power", &v.Power),
	})
}

func readBallot(r *witness.JSON, path string, b *Ballot) error {
	return r.Object(path, []witness.Field{
		witness.Uint(r, "validator", &b.Validator),
		r.Signature("signature", &b.Signature),
		{Key: "vrf", Read: func(path string) error {
			return r.Object(path, []witness.Field{r.Digest("secret", &b.VRF.Secret), r.Digests("path", b.VRF.Path[:])})
		}},
	})
}

// checked returns w if it is a witness of the variant that it names.
func (w *Witness) checked() (*Witness, error) {
	v, err := VariantByName(w.Variant)
	if err != nil {
		return nil, fmt.Errorf("%w: variant: %w", ErrWitness, err)
	}
	if err := w.Check(v); err != nil {
		return nil, witness.False(err)
	}
	return w, nil
}
