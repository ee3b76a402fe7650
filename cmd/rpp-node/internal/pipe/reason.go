package pipe

import (
	"errors"
	"fmt"
	"unicode"
	"unicode/utf8"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cmd/rpp-node/internal/pipe/clusterjobs"
	"rpp-node/prover/platform/plaintext"
)

// classifyRemote returns the class, the message and the remedy of an error that concerns the cluster.
// The class is 0 for any other error.
func classifyRemote(err error) (c class, message, remedy string) {
	if _, ok := errors.AsType[clusterjobs.IdentityError](err); ok {
		return classIdentity, fmt.Sprintf("the identity cannot be used: %v", err), "Name a directory that 'rpp-node join' has created."
	}
	f, ok := errors.AsType[*fault.Error](err)
	switch {
	case !ok:
		return 0, "", ""
	case f.Code == fault.CodeInvalidWitness && jobspec.BlamesValues(f.Message):
		return classUnsatisfied, f.Message, "Repeat the call when the circuit's other jobs have ended, which replaces the cluster's damaged copy of the values."
	case f.Code == fault.CodeInvalidWitness:
		return classUnsatisfied, f.Message, unsatisfiedRemedy
	case f.Code == fault.CodeUnauthenticated || f.Code == fault.CodeRevoked || f.Code == fault.CodeDenied || f.Code == fault.CodeWrongCluster:
		c = classIdentity
	case f.Code == fault.CodeNoJob:
		c = classNoJob
	case f.Code == fault.CodeCallerAbsent || f.Code == fault.CodeLost:
		c = classTracesLost
	case errors.Is(err, clusterjobs.ErrCancelled):
		c = classCancelled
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
