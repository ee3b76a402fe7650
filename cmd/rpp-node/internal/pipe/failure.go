package pipe

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"unicode"
	"unicode/utf8"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cmd/rpp-node/internal/pipe/clusterjobs"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/gpu"
	"rpp-node/prover/lookup"
	"rpp-node/prover/platform/plaintext"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/weakness"
)

// class tells the client which of its typed errors a failure is.
type class uint32

const (
	classUnsupported class = 1 + iota
	classUnsatisfied
	classTooLarge
	classInvalid
	classInternal
	classUnavailable
	classRefused
	classWeakness
	classIdentity
	classNoJob
	classCancelled
	classTracesLost
)

// classes gives errors their class and their remedy. The first entry that matches counts.
var classes = []struct {
	causes []error
	class  class
	remedy string
}{
	{[]error{air.ErrWitness, stark.ErrContradiction}, classUnsatisfied, unsatisfiedRemedy},
	{[]error{engine.ErrTooFewChunks}, classUnsatisfied, "Raise or remove the AIR's max_constraint_degree."},
	{[]error{definition.ErrTooLarge}, classTooLarge, "Split the circuit or the trace, so that it stays within the limit, or use a machine with more memory."},
	{[]error{errTooManyCalls}, classUnavailable, "Make fewer calls at once, or raise the limit on open files (ulimit -n)."},
	{[]error{lookup.ErrMultiplicity}, classInvalid, "Use shorter tables or smaller lookup weights."},
	{[]error{engine.ErrCommitment}, classInvalid, "Make the prover data again from this AIR and this configuration."},
	{[]error{system.ErrHiding}, classInvalid, "Use a hiding configuration that has random codewords, and that gives each table at least two quotient chunks."},
	{[]error{weakness.ErrUnknown}, classInvalid, "Correct the name of the accepted weakness."},
	{[]error{system.ErrHeights, system.ErrPublics, air.ErrPeriodic, definition.ErrMismatch}, classInvalid, "Make the trace, the public values and the periodic columns fit the AIR and the FRI parameters."},
	{[]error{air.ErrCircuit, fri.ErrParams, system.ErrProtocol, challenger.ErrState}, classUnsupported, "See docs/use/rust.md for the circuits and configurations that the engine supports."},
	{[]error{gpu.ErrAbsent}, classUnavailable, "Test the GPU with 'rpp-node gpu check'. To let the CPU make such proofs, unset RPP_FALLBACK or RPP_GPU."},
	{[]error{shard.ErrWrong}, classInternal, "Test the GPU with 'rpp-node gpu check'. This engine makes all further proofs on the CPU."},
	{[]error{definition.ErrFile, errProtocol, stark.ErrNoMasks}, classInvalid, "Use matching releases of rpp-p3 and rpp-node."},
}

const (
	unsatisfiedRemedy = "Correct the trace, the public values or the AIR."
	internalRemedy    = "Check that the machine has enough memory. If it has, report the failure with the files that RPP_DUMP writes."
	// unknown stands for a table, row or constraint that an error does not name.
	unknown = clusterjobs.UnknownTable
	// maxMessageBytes bounds a message, which may repeat the names in a definition.
	maxMessageBytes = 4 << 10
)

// encodeFailure returns the contents of the error frame for an error with the given code.
func encodeFailure(err error, code string) []byte {
	class, remedy := classInternal, internalRemedy
	for _, c := range classes {
		if slices.ContainsFunc(c.causes, func(cause error) bool { return errors.Is(err, cause) }) {
			class, remedy = c.class, c.remedy
			break
		}
	}
	message := err.Error()
	if remote, text, advice := classifyRemote(err); remote != 0 {
		class, message, remedy = remote, text, advice
	}
	var name weakness.Name
	if e, ok := errors.AsType[*weakness.Error](err); ok {
		name, message = e.Name, e.Description()
		class, remedy = classWeakness, sentence(e.Advice("RPP_ACCEPT_WEAKNESS="+string(name)))
	}
	place, bus := []int{unknown, unknown, unknown, 0}, ""
	if e, ok := errors.AsType[*air.ConstraintError](err); ok {
		place = []int{e.TableIndex, e.Row, e.Constraint, 0}
	}
	if e, ok := errors.AsType[*engine.BusError](err); ok {
		place, bus = []int{e.TableIndex, e.Row, unknown, 1}, e.Bus
	}
	b := binary.LittleEndian.AppendUint32(nil, uint32(class))
	for _, text := range []string{code, plaintext.Screen(message, maxMessageBytes), remedy} {
		b = appendString(b, text)
	}
	for _, n := range place {
		b = binary.LittleEndian.AppendUint32(b, uint32(n))
	}
	b = appendString(b, bus)
	return appendString(b, string(name))
}

func appendString(b []byte, s string) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}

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
