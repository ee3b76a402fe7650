package pruning

import (
	"fmt"

	"rpp-node/prover/circuit/witness"
)

// WitnessFormat names the version of both encodings of a witness.
const WitnessFormat = "rpp-witness-pruning-1"

// MaxJSONBytes bounds a witness in JSON, white space included.
const MaxJSONBytes = 4 << 20

// AppendJSON appends w in its one canonical JSON text, a transaction a line.
func (w *Witness) AppendJSON(b []byte) []byte {
	b = fmt.Appendf(b, "{\n  \"format\": %q,\n  \"variant\": %q,\n  \"first_height\": %d,\n  \"parent\": \"%s\",\n  \"fold_in\": \"%s\",\n  \"blocks\": [",
		WitnessFormat, w.Variant, w.FirstHeight, w.Parent, w.FoldIn)
	for i, block := range w.Blocks {
		b = fmt.Appendf(b, "%s\n    [", comma(i))
		for k, t := range block {
			b = fmt.Appendf(b, "%s\n      {\"id\": \"%s\", \"removed\": %t}", comma(k), t.ID, t.Removed)
		}
		if len(block) > 0 {
			b = append(b, "\n    "...)
		}
		b = append(b, ']')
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
			witness.Uint(r, "first_height", &w.FirstHeight),
			r.Digest("parent", &w.Parent),
			r.Digest("fold_in", &w.FoldIn),
			{Key: "blocks", Read: func(path string) error {
				return r.Array(path, maxBlocks, func(path string) error {
					block, err := readBlock(r, path)
					w.Blocks = append(w.Blocks, block)
					return err
				})
			}},
		}
	})
	if err != nil {
		return nil, err
	}
	return w.checked()
}

func readBlock(r *witness.JSON, path string) (Block, error) {
	block := Block{}
	err := r.Array(path, maxTransactions, func(path string) error {
		var t Transaction
		err := r.Object(path, []witness.Field{r.Digest("id", &t.ID), r.Bool("removed", &t.Removed)})
		block = append(block, t)
		return err
	})
	return block, err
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
