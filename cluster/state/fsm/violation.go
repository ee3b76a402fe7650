package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// Violation is the first place at which a job's traces fail to satisfy its circuit: either a constraint of a table (an
// AIR), or a bus (a lookup between tables). A Violation is shared, and is never modified.
type Violation struct {
	Table, Bus      string
	Row, Constraint uint32
	Unbalanced      bool // If true, the row has a message on Bus that does not balance. Otherwise Constraint fails.
}

// serialize writes or reads the violation, according to the direction of w.
func (v *Violation) serialize(w *wire.Coder) {
	// The names are encoded as bytes, because a tenant's names may contain control characters, which Text refuses.
	for _, name := range []*string{&v.Table, &v.Bus} {
		b := []byte(*name)
		w.Bytes(&b, maxReasonBytes, "name")
		if w.Reading() {
			*name = string(b)
		}
	}
	w.U32(&v.Row, "row")
	w.U32(&v.Constraint, "constraint")
	w.Bool(&v.Unbalanced, "unbalanced")
}

// serializeViolation writes or reads a violation that may be nil.
func serializeViolation(w *wire.Coder, v **Violation) {
	known := *v != nil
	w.Bool(&known, "violation")
	if known && w.Reading() {
		*v = new(Violation)
	}
	if known {
		(*v).serialize(w)
	}
}

// FailInvalid is a command in the Raft log. Like FailJob, it ends a job as failed, but it also records the violation that
// makes the job's witness invalid.
type FailInvalid struct {
	FailJob
	Violation Violation
}

func (*FailInvalid) kind() kind { return kindFailInvalid }

func (c *FailInvalid) serialize(w *wire.Coder) {
	c.FailJob.serialize(w)
	c.Violation.serialize(w)
}

func (c *FailInvalid) apply(t *transition) *fault.Error { return c.fail(t, &c.Violation) }
