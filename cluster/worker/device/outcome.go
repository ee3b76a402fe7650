package device

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/system/weakness"
)

// Outcome is the way in which an attempt at a proof has failed. The numbers are those of rpp.internal.v1.Outcome.
type Outcome uint8

// These are the outcomes of a failed attempt. They begin at 2, because 0 is unspecified and 1 is success.
const (
	InvalidWitness Outcome = iota + 2 // a broken constraint, or a witness that cannot be read
	Crashed                           // the device's process has exited unexpectedly, or an internal error has occurred
	OutOfMemory
	TimeLimit
	Declined    // the task does not fit the device, or no device can prove it
	Unavailable // a cause for which the job is not to blame, such as a missing witness or key
	_           // the number of a helper's success
	Orphaned    // a helper in a split proof has lost its coordinator
)

var outcomeNames = [...]string{
	InvalidWitness: "invalid witness", Crashed: "crashed", OutOfMemory: "out of memory",
	TimeLimit: "time limit", Declined: "declined", Unavailable: "unavailable", Orphaned: "orphaned",
}

func (o Outcome) String() string {
	if int(o) < len(outcomeNames) && outcomeNames[o] != "" {
		return outcomeNames[o]
	}
	return fmt.Sprintf("outcome %d", uint8(o))
}

// Error says why an attempt gave no proof.
type Error struct {
	Outcome   Outcome
	Code      fault.Code
	Reason    string
	Usage     Usage
	Violation *rppv1.Violation // where an invalid witness breaks the circuit; nil if unknown
}

func (e *Error) Error() string { return fmt.Sprintf("%s: %s: %s", e.Outcome, e.Code, e.Reason) }

// errNoKey says that a key is not loaded, or that the data from which it should be loaded is unusable.
var errNoKey = errors.New("device: no such key")

// failureMessage returns the answer to a request that has failed with err. It maps the error to an outcome and a code;
// an unknown error counts as Crashed. id is the task's ID, or 0 for another request.
func failureMessage(id uint64, u Usage, err error) *Failed {
	f := &Failed{ID: id, Outcome: Crashed, Usage: u, Code: string(fault.CodeInternal), Reason: err.Error()}
	var witness *engine.InvalidWitness
	var memory *engine.MemoryError
	switch {
	case errors.Is(err, shard.ErrWrong): // A check on the CPU contradicts a result of the GPU.
		f.Outcome, f.Code = Unavailable, string(fault.CodeWrongResult)
	case errors.Is(err, errOrphaned):
		f.Outcome, f.Code = Orphaned, string(fault.CodeNoLease)
	case errors.Is(err, errWitnessGone), errors.Is(err, errCancelled):
		f.Outcome, f.Code = Unavailable, string(fault.CodeNoLease)
	case errors.As(err, &witness):
		f.Outcome, f.Code = InvalidWitness, string(fault.CodeInvalidWitness)
		f.Violation, _ = proto.Marshal(violationOf(err)) // This cannot fail: a circuit's names are valid UTF-8.
		if refusesLeak(err) {
			f.Code = string(fault.CodeWeakness)
		}
	case errors.As(err, &memory), errors.Is(err, engine.ErrTooFew): // The device, or its group, lacks memory.
		f.Outcome, f.Code = Declined, string(fault.CodeNoDevice)
	case errors.Is(err, engine.ErrSpec), errors.Is(err, spec.ErrSpec):
		f.Outcome, f.Code = Declined, string(fault.CodeField)
	case errors.Is(err, engine.ErrDigest):
		f.Outcome, f.Code = Unavailable, string(fault.CodeCorrupt)
	case errors.Is(err, engine.ErrKey), errors.Is(err, errNoKey):
		f.Outcome, f.Code = Unavailable, string(fault.CodeKeyMissing)
	}
	return f
}

// refusesLeak reports whether an error refuses a proof because it could reveal its witness.
func refusesLeak(err error) bool {
	refusal, isWeakness := errors.AsType[*weakness.Error](err)
	return isWeakness && weakness.Leaks.Has(refusal.Name) || errors.Is(err, mask.ErrWeakSeed)
}

// violationOf returns the table and the row at which an error says that the witness breaks the circuit, or nil. It
// reveals no more about a hiding (zero-knowledge) job than the text of the error does.
func violationOf(err error) *rppv1.Violation {
	if e, ok := errors.AsType[*air.ConstraintError](err); ok {
		return &rppv1.Violation{Table: e.Table, Row: uint32(e.Row), Constraint: uint32(e.Constraint)}
	}
	if e, ok := errors.AsType[*engine.BusError](err); ok {
		return &rppv1.Violation{Table: e.Table, Row: uint32(e.Row), Unbalanced: true, Bus: e.Bus}
	}
	return nil
}

// Err returns the failure as an error.
func (m *Failed) Err() *Error {
	e := &Error{Outcome: m.Outcome, Code: fault.Code(m.Code), Reason: m.Reason, Usage: m.Usage}
	if v := new(rppv1.Violation); m.Violation != nil && proto.Unmarshal(m.Violation, v) == nil {
		e.Violation = v
	}
	return e
}
