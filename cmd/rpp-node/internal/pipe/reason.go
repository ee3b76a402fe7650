package pipe

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"unicode"
	"unicode/utf8"

	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/plaintext"
	"rpp-node/prover/proving"
)

// A failed job's reason is the text of an *air.ConstraintError or of a *proving.BusError.
const quoted = `("(?:[^"\\]|\\.)*")`

var (
	constraintReason = regexp.MustCompile(`table ` + quoted + `: constraint (\d{1,9}) does not vanish on row (\d{1,9})`)
	busReason        = regexp.MustCompile(`bus ` + quoted + ` is not balanced: the message of table ` + quoted + `, row (\d{1,9}),`)
)

// parseUnsatisfied turns the reason of a job whose traces break the circuit into the error of local
// mode. The table's position is unknown unless exactly one of the tables has the name in the reason.
func parseUnsatisfied(reason string, tables []string) error {
	text := func(s string) string {
		plain, _ := strconv.Unquote(s) // a damaged name is the empty name
		return plain
	}
	number := func(s string) int {
		n, _ := strconv.Atoi(s) // the pattern allows only small numbers
		return n
	}
	position := func(name string) int {
		if i := slices.Index(tables, name); i >= 0 && !slices.Contains(tables[i+1:], name) {
			return i
		}
		return unknown
	}
	if m := constraintReason.FindStringSubmatch(reason); m != nil {
		return &air.ConstraintError{Table: text(m[1]), TableIndex: position(text(m[1])), Constraint: number(m[2]), Row: number(m[3])}
	}
	if m := busReason.FindStringSubmatch(reason); m != nil {
		return &proving.BusError{Bus: text(m[1]), Table: text(m[2]), TableIndex: position(text(m[2])), Row: number(m[3])}
	}
	return &fault.Error{Kind: fault.Rejected, Code: fault.CodeInvalidWitness, Message: reason}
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
