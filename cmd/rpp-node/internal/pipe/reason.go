package pipe

import (
	"errors"
	"fmt"
	"slices"
	"unicode"
	"unicode/utf8"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/plaintext"
	"rpp-node/prover/proving"
)

// unsatisfied turns a job's violation into the error of local mode. The table's position is unknown
// unless exactly one of the tables has the name in the violation.
func unsatisfied(v *rppv1.Violation, tables []string) error {
	position := slices.Index(tables, v.Table)
	if position < 0 || slices.Contains(tables[position+1:], v.Table) {
		position = unknown
	}
	if v.Unbalanced {
		return &proving.BusError{Bus: v.Bus, Table: v.Table, TableIndex: position, Row: int(v.Row)}
	}
	return &air.ConstraintError{Table: v.Table, TableIndex: position, Constraint: int(v.Constraint), Row: int(v.Row)}
}

// classifyRemote returns the class, the message and the remedy of an error that concerns the cluster.
// The class is 0 for any other error.
func classifyRemote(err error) (c class, message, remedy string) {
	if _, ok := errors.AsType[identityError](err); ok {
		return classUnavailable, fmt.Sprintf("the identity cannot be used: %v", err), "Name a directory that 'rpp-node join' has created."
	}
	f, ok := errors.AsType[*fault.Error](err)
	switch {
	case !ok:
		return 0, "", ""
	case f.Code == fault.CodeInvalidWitness:
		return classUnsatisfied, f.Message, unsatisfiedRemedy
	case f.Kind == fault.Unavailable || f.Kind == fault.Exhausted || f.Kind == fault.NoSpace:
		c = classUnavailable
	default:
		c = classRefused
	}
	return c, f.Message, sentence(f.Remedy)
}

// sentence turns the remedy of a cluster's error into a sentence.
func sentence(phrase string) string {
	if phrase == "" {
		return "Ask the cluster's operator."
	}
	first, size := utf8.DecodeRuneInString(phrase)
	return string(unicode.ToUpper(first)) + plaintext.Screen(phrase[size:], maxMessageBytes) + "."
}
