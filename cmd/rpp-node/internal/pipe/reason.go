package pipe

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf8"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/plaintext"
)

// storedIndex matches the index that a job's reason gives, before any name, for a table with a shared name.
var storedIndex = regexp.MustCompile(`^[^"]*: table (\d+) of the batch: `)

// unsatisfied turns a job's violation and reason into the error of local mode. A reason that 0.3.0 has stored
// lacks the index, so the index of a table with a shared name can be unknown.
func unsatisfied(v *rppv1.Violation, reason string, tables []string) error {
	position, shared := slices.Index(tables, v.Table), false
	if position < 0 || slices.Contains(tables[position+1:], v.Table) {
		position = unknown
	}
	if m := storedIndex.FindStringSubmatch(reason); m != nil {
		if i, err := strconv.Atoi(m[1]); err == nil && i < len(tables) && tables[i] == v.Table {
			position, shared = i, true
		}
	}
	if v.Unbalanced {
		return &engine.BusError{Bus: v.Bus, Table: v.Table, TableIndex: position, Row: int(v.Row), SharedName: shared}
	}
	return &air.ConstraintError{Table: v.Table, TableIndex: position, Constraint: int(v.Constraint), Row: int(v.Row), SharedName: shared}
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
	case f.Code == fault.CodeInvalidWitness && jobspec.BlamesValues(f.Message):
		return classUnsatisfied, f.Message, "Repeat the call when the circuit's other jobs have ended, which replaces the cluster's damaged copy of the values."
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
