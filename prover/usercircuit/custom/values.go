package custom

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/system/verifier"
)

func (t *statement) Values() StatementValues {
	digest := func(part *verifier.Statement) string {
		return fmt.Sprintf("%x", blake3.Sum256(definition.EncodeStatement(part)))
	}
	st, base := t.st, t.s.Ext.Base
	d := StatementValues{LogHeights: slices.Clone(st.LogHeights)}
	d.Publics, d.Publics64 = canonical(base, st.Publics...)
	if slices.ContainsFunc(st.Periodic, func(columns [][]field.Elem) bool { return len(columns) > 0 }) {
		for _, columns := range st.Periodic {
			if words, decimals := canonical(base, columns...); words != nil {
				d.Periodic = append(d.Periodic, words)
			} else {
				d.Periodic64 = append(d.Periodic64, decimals)
			}
		}
		tables := len(st.Periodic)
		d.PeriodicDigest = digest(&verifier.Statement{LogHeights: make([]int, tables), Publics: make([][]field.Elem, tables), Periodic: st.Periodic})
	}
	if start := st.Start; len(start.Sponge)+len(start.Input)+len(start.Output) > 0 {
		d.Start = &TranscriptStart{Input: hex.EncodeToString(start.Input), Output: hex.EncodeToString(start.Output)}
		if words, decimals := canonical(base, start.Sponge); words != nil {
			d.Start.Sponge = words[0]
		} else {
			d.Start.Sponge64 = decimals[0]
		}
		d.StartDigest = digest(&verifier.Statement{Start: start})
	}
	return d
}

// canonical returns the elements as words if they have 32 bits, and otherwise in decimal. The other result is nil.
func canonical(base *field.Field, lists ...[]field.Elem) (words [][]uint32, decimals [][]string) {
	if field.WordBytes == 4 {
		return convert(lists, func(x field.Elem) uint32 { return uint32(base.Uint(x)) }), nil
	}
	return nil, convert(lists, func(x field.Elem) string { return strconv.FormatUint(uint64(base.Uint(x)), 10) })
}

func convert[T any](lists [][]field.Elem, each func(field.Elem) T) [][]T {
	out := make([][]T, len(lists))
	for i, list := range lists {
		out[i] = make([]T, len(list))
		for k, x := range list {
			out[i][k] = each(x)
		}
	}
	return out
}
