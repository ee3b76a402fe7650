package offline

import (
	"rpp-node/cluster/jobspec"
	"rpp-node/prover/custom"
)

// inspectedSplit says how a cluster would divide an attached job among equal workers.
type inspectedSplit struct {
	Blocks    int     `json:"blocks"`
	Repeated  float64 `json:"repeated"`
	BytesOf4  int64   `json:"memory_bytes_with_4_workers"`
	BytesOf16 int64   `json:"memory_bytes_with_16_workers"`
}

// inspectSplit returns nil if a cluster would refuse the job or keep it whole.
func inspectSplit(s custom.Circuit, st custom.Statement, threads int) *inspectedSplit {
	_, job, err := s.PrepareAttached("inspect", st.Encode(), [32]byte{})
	h := jobspec.SchedulerShape(jobspec.ShapeOf(job.Split))
	if err != nil || !h.Valid() {
		return nil
	}
	each := func(workers int) int64 { return int64(h.SeatBytesOf(h.EvenCut(workers), threads)) }
	return &inspectedSplit{Blocks: h.Blocks, Repeated: h.Repeated, BytesOf4: each(4), BytesOf16: each(16)}
}
