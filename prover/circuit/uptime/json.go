package uptime

import (
	"fmt"

	"rpp-node/prover/circuit/witness"
)

// WitnessFormat names the version of both encodings of a witness.
const WitnessFormat = "rpp-witness-uptime-1"

// MaxJSONBytes bounds a witness in JSON, white space included.
const MaxJSONBytes = 16 << 20

// AppendJSON appends w in its one canonical JSON text, a heartbeat a line.
func (w *Witness) AppendJSON(b []byte) []byte {
	b = fmt.Appendf(b, "{\n  \"format\": %q,\n  \"variant\": %q,\n  \"chain\": %d,\n  \"epoch\": %d,\n  \"accumulator\": \"%s\",\n  \"timetoke\": \"%s\",\n  \"windows\": [",
		WitnessFormat, w.Variant, w.Chain, w.Epoch, w.Accumulator, w.Timetoke)
	for i := range w.Windows {
		x := &w.Windows[i]
		b = fmt.Appendf(b, "%s\n    {\n      \"address\": \"%s\",\n      \"key\": \"%s\",\n      \"proven\": %d,\n      \"balance\": %d,\n      \"place\": %d,\n      \"path\": ",
			comma(i), x.Record.Address, x.Key, x.Record.Proven, x.Record.Balance, x.Place)
		b = witness.AppendDigestsJSON(b, x.Path[:])
		b = append(b, ",\n      \"heartbeats\": ["...)
		for k := range x.Heartbeats {
			h := &x.Heartbeats[k]
			b = fmt.Appendf(b, "%s\n        {\"slot\": %d, \"time\": %d, \"header\": \"%s\", \"path\": ", comma(k), h.Slot, h.Time, h.Header)
			b = witness.AppendDigestsJSON(b, h.Path[:])
			b = append(b, ", \"signature\": "...)
			b = witness.AppendSignatureJSON(b, &h.Signature)
			b = append(b, '}')
		}
		b = append(b, "\n      ]\n    }"...)
	}
	return append(b, "\n  ]\n}\n"...)
}

func comma(i int) string {
	if i == 0 {
		return ""
	}
	return ","
}

// DecodeJSON reads a witness in JSON. Keys may stand in any order; each must stand
// exactly once, spelt exactly, and no other may.
func DecodeJSON(data []byte) (*Witness, error) {
	w := new(Witness)
	err := witness.ReadJSON(data, MaxJSONBytes, ErrWitness, func(r *witness.JSON) []witness.Field {
		return []witness.Field{
			r.Format(WitnessFormat),
			r.String("variant", &w.Variant),
			witness.Uint(r, "chain", &w.Chain),
			witness.Uint(r, "epoch", &w.Epoch),
			r.Digest("accumulator", &w.Accumulator),
			r.Digest("timetoke", &w.Timetoke),
			{Key: "windows", Read: func(path string) error {
				return r.Array(path, maxWindows, func(path string) error {
					w.Windows = append(w.Windows, Window{})
					return readWindow(r, path, &w.Windows[len(w.Windows)-1])
				})
			}},
		}
	})
	if err != nil {
		return nil, err
	}
	return w.checked()
}

func readWindow(r *witness.JSON, path string, x *Window) error {
	return r.Object(path, []witness.Field{
		r.Digest("address", &x.Record.Address),
		r.Digest("key", &x.Key),
		witness.Uint(r, "proven", &x.Record.Proven),
		witness.Uint(r, "balance", &x.Record.Balance),
		witness.Uint(r, "place", &x.Place),
		r.Digests("path", x.Path[:]),
		{Key: "heartbeats", Read: func(path string) error {
			return r.Array(path, maxHeartbeats, func(path string) error {
				x.Heartbeats = append(x.Heartbeats, Heartbeat{})
				h := &x.Heartbeats[len(x.Heartbeats)-1]
				return r.Object(path, []witness.Field{
					witness.Uint(r, "slot", &h.Slot),
					witness.Uint(r, "time", &h.Time),
					r.Digest("header", &h.Header),
					r.Digests("path", h.Path[:]),
					r.Signature("signature", &h.Signature),
				})
			})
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
