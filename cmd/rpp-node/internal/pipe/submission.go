package pipe

import (
	"bytes"
	"context"
	"errors"
	"runtime"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/memory"
	"rpp-node/prover/proving"
	"rpp-node/prover/stark"
	"rpp-node/prover/verifier"
)

// submission is a request to the cluster whose traces are still mapped.
type submission struct {
	caller.CircuitRequest
	statement    *verifier.Statement
	circuitBytes int64
	unmap        func()
}

// Release frees the traces and the seed.
func (r *submission) Release() {
	if r.unmap(); r.Seed != nil {
		clear(r.Seed[:])
	}
}

// lacksViolation reports whether a job has an invalid witness, but does not say where. That happens if
// a node runs an older release, or if the leader has changed since the job ended.
func lacksViolation(job *rppv1.Job) bool {
	return fault.Code(job.Code) == fault.CodeInvalidWitness && job.Violation == nil
}

// locate checks the traces of a submission row by row. It returns nil if it finds no violation or
// cannot make the check, because the cluster's error is then all that is known.
func (s *Server) locate(ctx context.Context, r *submission) error {
	size := int64(len(r.Traces))
	sys, err := r.Circuit.SystemWithValues()
	if err != nil || s.fits(2*size) != nil { // the check copies the traces
		return nil
	}
	file := definition.TraceFile{Data: bytes.NewReader(r.Traces), Size: size}
	traces, err := file.Read(sys, r.statement.LogHeights, device.NewCPU(runtime.GOMAXPROCS(0)).For)
	if err != nil {
		return nil
	}
	defer memory.Trim()
	checker := proving.Custom{Key: &stark.Key{Sys: sys}} // a check needs no commitment
	if err := checker.Diagnose(r.statement, traces, ctx.Err); errors.Is(err, air.ErrWitness) {
		return err
	}
	return nil
}

// findViolation returns the result of locate for a job, or nil if the engine no longer has the job's traces.
func (s *Server) findViolation(ctx context.Context, id [32]byte) error {
	if r, done := s.Cluster.stored.find(id); r != nil {
		defer done()
		return s.locate(ctx, r.(*submission))
	}
	if failure, _ := s.Cluster.attached.wait(ctx, id); errors.Is(failure, air.ErrWitness) {
		return failure
	}
	return nil
}
