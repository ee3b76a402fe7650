package offline

import (
	"slices"

	"rpp-node/cluster/jobspec"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/registered"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// inspectedSplit says how a cluster would divide an attached job among equal workers.
type inspectedSplit struct {
	Blocks    int     `json:"blocks"`
	Repeated  float64 `json:"repeated"`
	BytesOf4  int64   `json:"memory_bytes_with_4_workers"`
	BytesOf16 int64   `json:"memory_bytes_with_16_workers"`
}

// inspectSplit returns nil if a cluster would refuse the job or keep it whole.
func inspectSplit(s *system.System, st *verifier.Statement, threads int) *inspectedSplit {
	if st.Publics == nil {
		st = ZeroStatement(s, st.LogHeights)
	}
	_, job, err := registered.PrepareAttached(s, "inspect", definition.EncodeStatement(st), [32]byte{})
	h := jobspec.SchedulerShape(jobspec.ShapeOf(job.Split))
	if err != nil || !h.Valid() {
		return nil
	}
	each := func(workers int) int64 { return int64(h.SeatBytesOf(h.EvenCut(workers), threads)) }
	return &inspectedSplit{Blocks: h.Blocks, Repeated: h.Repeated, BytesOf4: each(4), BytesOf16: each(16)}
}

// ZeroStatement returns a statement with these heights whose values are all zero.
func ZeroStatement(s *system.System, logHeights []int) *verifier.Statement {
	st := &verifier.Statement{LogHeights: logHeights}
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		st.Publics = append(st.Publics, make([]field.Elem, t.Publics))
		st.Periodic = append(st.Periodic, slices.Repeat([][]field.Elem{{0}}, t.Periodic))
	}
	return st
}
