package reporting

import (
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// claim is a node's side of the detection of clones.
//
// A leader of 0.9.0 refuses an instance for good after one late report of the node's previous process. So unless the
// leader is known to demand proof, a refused node reports under another ID. It is then refused again only if the other
// process reports again.
type claim struct {
	later     Instance // the ID to repeat
	hasProof  bool     // the leader of the last response refuses an instance only on proof
	variant   byte     // the last byte of the ID
	refusals  int
	refusedAt time.Time
}

// describe adds the identity of the run i to a report.
func (c *claim) describe(i Instance, req *internalv1.ReportRequest) {
	i[len(i)-1] = c.variant
	later := c.later
	req.Instance, req.LaterInstance = i[:], later[:]
}

func (c *claim) accepted(resp *internalv1.ReportResponse) {
	c.hasProof = len(resp.LaterInstance) == len(c.later)
	if c.hasProof {
		c.later = Instance(resp.LaterInstance)
	}
}

// refused records that the leader has refused this node as a clone, and reports whether the node must stop.
func (c *claim) refused(now time.Time) bool {
	if now.Sub(c.refusedAt) > refusalPauseMax {
		c.refusals = 0
	}
	c.refusedAt = now
	c.refusals++
	c.variant++
	return c.hasProof || c.refusals >= refusalsMax
}
