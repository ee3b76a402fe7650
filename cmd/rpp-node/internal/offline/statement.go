package offline

import (
	"fmt"
	"io"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/jobspec"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/circuit"
)

// PrintStatement prints public values by name, one on each line.
func PrintStatement(w io.Writer, values []circuit.Value) error {
	t := output.NewTable(w)
	for _, v := range values {
		t.Row("  "+v.Name, v.Value)
	}
	return t.Flush()
}

// StatementOf names the public values of a spec here, because a node of an earlier release does not.
func StatementOf(s *rppv1.Spec) (values []circuit.Value) {
	jobspec.Describe(s, s.GetVersion())
	for _, v := range s.GetStatement() {
		values = append(values, circuit.Value{Name: v.Name, Value: v.Value})
	}
	return values
}

// What to do about a superseded circuit version.
const (
	RemedyOfProof   = "Pass --min-version %d to refuse such proofs"
	remedyOfWitness = "To get version %d, add the account in the slot before \"free\" to the witness"
	RemedyOfJob     = remedyOfWitness + "; after an upgrade, the cluster must also be finalised"
)

// WarnSuperseded warns about a circuit version that has a weakness. subject is the file or child.
func WarnSuperseded(w io.Writer, subject string, version uint32, weakness, remedy string) {
	if weakness != "" {
		_ = output.Line(w, 0, "warning: %s uses circuit version %d, which is superseded: %s. %s.", subject, version, weakness, fmt.Sprintf(remedy, circuit.NewestVersion()))
	}
}

// ChildName is how a message names a child of a bundle, by its index.
func ChildName(i int) string { return fmt.Sprintf("child %d", i+1) }
