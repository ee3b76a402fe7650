package offline

import (
	"cmp"
	"fmt"
	"io"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/usercircuit/custom"
)

// PrintStatement prints public values by name, one on each line.
func PrintStatement(w io.Writer, values []circuit.Value) error {
	t := output.NewTable(w)
	for _, v := range values {
		t.Row("  "+v.Name, v.Value)
	}
	return t.Flush()
}

// StatementOf names the public values of a spec here, because a job's ID covers the values, but not a node's names for them.
func StatementOf(s *rppv1.Spec) (values []circuit.Value) {
	jobspec.Describe(s, s.GetVersion())
	for _, v := range s.GetStatement() {
		values = append(values, circuit.Value{Name: v.Name, Value: v.Value})
	}
	return values
}

// WarnSuperseded warns about a stored proof whose circuit version has a weakness. subject is the file or child.
func WarnSuperseded(w io.Writer, subject string, version uint32, weakness string) {
	if weakness != "" {
		_ = output.Line(w, 0, "warning: %s uses circuit version %d, which is superseded: %s. Verifiers refuse it by default.", subject, version, weakness)
	}
}

// DescribeVersion returns the number of a circuit version, and says whether this release has a later version of the variant.
func DescribeVersion(family, variant string, version uint32) string {
	switch v, err := circuit.Find(family, variant, version); {
	case err != nil:
		return fmt.Sprint(version)
	case v.Superseded():
		return fmt.Sprintf("%d (superseded)", version)
	}
	return fmt.Sprintf("%d (the newest)", version)
}

// ChildName is how a message names a child of a bundle, by its index.
func ChildName(i int) string { return fmt.Sprintf("child %d", i+1) }

// A periodic column or a transcript's input can have megabytes. Beyond these lengths, the text says
// what it leaves to the digest and to --json.
const shownValues, shownDigits = 1024, 8192

// printCircuitStatement shows every part of a statement about a user's own circuit.
func printCircuitStatement(w io.Writer, s custom.Circuit, st *custom.StatementValues) {
	if st.Publics64 != nil {
		printValues(w, s.Tables(), st, st.Publics64, st.Periodic64, cmp.Or(st.Start, &custom.TranscriptStart{}).Sponge64)
	} else {
		printValues(w, s.Tables(), st, st.Publics, st.Periodic, cmp.Or(st.Start, &custom.TranscriptStart{}).Sponge)
	}
}

func printValues[T uint32 | string](w io.Writer, tables []custom.Table, st *custom.StatementValues, publics [][]T, periodic [][][]T, sponge []T) {
	for i, height := range st.LogHeights {
		fmt.Fprintf(w, "Table %d %s: 2^%d rows, public values %v\n", i, plaintext.Quote(tables[i].Name), height, publics[i])
	}
	if periodic != nil {
		fmt.Fprintf(w, "The statement supplies periodic columns, which are a part of the constraints. Check that they are yours: digest %s\n", st.PeriodicDigest)
	}
	for i, columns := range periodic {
		for k, values := range columns {
			fmt.Fprintf(w, "  table %d, column %d: %v%s\n", i, k, values[:min(len(values), shownValues)], omitted(len(values)-shownValues, "values"))
		}
	}
	if start := st.Start; start != nil {
		fmt.Fprintf(w, "The statement supplies the start of the transcript: digest %s\n", st.StartDigest)
		fmt.Fprintf(w, "  sponge: %v\n  input: [%.*s]%s\n  output: [%s]\n",
			sponge, shownDigits, start.Input, omitted(len(start.Input)-shownDigits, "digits"), start.Output)
	}
}

func omitted(count int, unit string) string {
	if count <= 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more %s, which --json lists", count, unit)
}

// DescribeBits states the security of a proof in a few words.
func DescribeBits(proven, conjectured float64) string {
	return fmt.Sprintf("%s bits proven, %s conjectured", soundness.FormatBits(proven), soundness.FormatBits(conjectured))
}

func describeSecurity(r soundness.Report) string {
	return DescribeBits(r.Proven().Bits(), r.Conjectured.Bits())
}

// printSecurity ends the output of a verification. verbose adds the table of soundness bounds.
func printSecurity(w io.Writer, r soundness.Report, hides, verbose bool) error {
	if verbose {
		_, err := fmt.Fprint(w, "Security: ", r)
		return err
	}
	hiding := "not hiding"
	if hides {
		hiding = "hiding"
	}
	_, err := fmt.Fprintf(w, "Security: %s; %s\n", describeSecurity(r), hiding)
	if r.Warning != "" {
		_, err = fmt.Fprintf(w, "Warning: %s\n", r.Warning)
	}
	return err
}

// printWritten ends the output of a proof. verbose adds the table of soundness bounds.
func printWritten(w io.Writer, file string, size int, r soundness.Report, verbose bool) error {
	err := output.Line(w, 0, "wrote %s: %d bytes, %s", file, size, describeSecurity(r))
	if verbose {
		_, err = fmt.Fprint(w, "Security: ", r)
	}
	return err
}
