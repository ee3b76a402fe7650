package clusterjobs

import (
	"context"
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"sync"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit"
)

// UnknownTable is the position of a table that an error does not identify.
const UnknownTable = math.MaxUint32

// ErrCancelled is wrapped by the error of a job that someone has cancelled.
var ErrCancelled = errors.New("the job was cancelled")

// explainEnd returns the error of a job that has ended without a proof.
func explainEnd(ctx context.Context, to *caller.Caller, job *rppv1.Job) error {
	code := fault.Code(job.Code)
	if job.State == rppv1.JobState_JOB_STATE_CANCELLED {
		return &fault.Error{Kind: fault.Conflict, Code: fault.CodeFinal, Message: ErrCancelled.Error(), Remedy: "submit the job again", Err: ErrCancelled}
	}
	err := &fault.Error{Kind: fault.KindOf(code), Code: code, Message: job.Reason, Remedy: job.Remedy}
	violation := jobspec.ViolationOf(job)
	if violation == nil {
		return err
	}
	var tables []string // without them, the error names no table's position
	resp, failed := to.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Fingerprint: job.GetSpec().GetKeyFingerprint(), WithBody: true})
	if failed == nil {
		if s, failed := usercircuit.Registered(resp.Body); failed == nil {
			for _, t := range s.Tables() {
				tables = append(tables, t.Name)
			}
		}
	}
	return unsatisfied(violation, job.Reason, tables)
}

// storedIndex matches the index that a job's reason gives, before any name, for a table with a shared name.
var storedIndex = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[^"]*: table (\d+) of the batch: `)
})

// unsatisfied turns a job's violation and reason into the error of local mode. A reason that 0.3.0 has stored
// lacks the index, so the index of a table with a shared name can be unknown.
func unsatisfied(v *rppv1.Violation, reason string, tables []string) error {
	position, shared := slices.Index(tables, v.Table), false
	if position < 0 || slices.Contains(tables[position+1:], v.Table) {
		position = UnknownTable
	}
	if m := storedIndex().FindStringSubmatch(reason); m != nil {
		if i, err := strconv.Atoi(m[1]); err == nil && i < len(tables) && tables[i] == v.Table {
			position, shared = i, true
		}
	}
	if v.Unbalanced {
		return &engine.BusError{Bus: v.Bus, Table: v.Table, TableIndex: position, Row: int(v.Row), SharedName: shared}
	}
	return &air.ConstraintError{Table: v.Table, TableIndex: position, Constraint: int(v.Constraint), Row: int(v.Row), SharedName: shared}
}
