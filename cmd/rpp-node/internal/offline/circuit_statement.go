package offline

import (
	"fmt"
	"io"

	"rpp-node/prover/plaintext"
	"rpp-node/prover/proof"
	"rpp-node/prover/system"
)

// A periodic column or a transcript's input can have megabytes. Beyond these lengths, the text says
// what it leaves to the digest and to --json.
const shownValues, shownDigits = 1024, 8192

// printCircuitStatement shows every part of a statement about a user's own circuit.
func printCircuitStatement(w io.Writer, s *system.System, st *proof.CircuitStatement) {
	for i, height := range st.LogHeights {
		fmt.Fprintf(w, "Table %d %s: 2^%d rows, public values %v\n", i, plaintext.Quote(s.Circuit.Tables[i].Name), height, st.Publics[i])
	}
	if st.Periodic != nil {
		fmt.Fprintf(w, "The statement supplies periodic columns, which are a part of the constraints. Check that they are yours: digest %s\n", st.PeriodicDigest)
	}
	for i, columns := range st.Periodic {
		for k, values := range columns {
			fmt.Fprintf(w, "  table %d, column %d: %v%s\n", i, k, values[:min(len(values), shownValues)], omitted(len(values)-shownValues, "values"))
		}
	}
	if start := st.Start; start != nil {
		fmt.Fprintf(w, "The statement supplies the start of the transcript: digest %s\n", st.StartDigest)
		fmt.Fprintf(w, "  sponge: %v\n  input: [%.*s]%s\n  output: [%s]\n",
			start.Sponge, shownDigits, start.Input, omitted(len(start.Input)-shownDigits, "digits"), start.Output)
	}
}

func omitted(count int, unit string) string {
	if count <= 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more %s, which --json lists", count, unit)
}
