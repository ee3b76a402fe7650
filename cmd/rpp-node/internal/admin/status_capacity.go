package admin

import (
	"fmt"
	"io"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/rpp-node/internal/output"
)

// printCapacity is the part of a status that says what the workers make, and could make.
func printCapacity(w io.Writer, s *rppv1.StatusResponse) error {
	c := s.Capacity
	if c == nil {
		return output.Line(w, 0, "capacity: unknown; the leader did not report it")
	}
	most := "the maximum will be known after the next proof"
	if c.MostPerHour > 0 {
		most = fmt.Sprintf("at most %.0f an hour with this mix of jobs", c.MostPerHour)
	}
	err := output.Line(w, 0, "capacity: %.0f proofs an hour in the last %s, utilisation %.0f %%; %s",
		c.ProofsPerHour, output.Duration((time.Duration(c.WindowMs) * time.Millisecond).Round(time.Second)), 100*c.Utilisation, most)
	if err != nil || len(c.Workers) == 0 {
		return err
	}
	_ = output.Line(w, 2, "The total counts released proofs. Each row counts all proofs, including repeats, that a currently active "+
		"worker made in the same period.")
	t := output.NewTable(w, "WORKER", "PROOFS/H", "UTILISATION", "AT MOST/H", "ANOTHER SUCH WORKER")
	for _, k := range c.Workers {
		most := ""
		if k.MostPerHour > 0 {
			most = fmt.Sprintf("%.0f", k.MostPerHour)
		}
		t.Row(k.Name, fmt.Sprintf("%.0f", k.ProofsPerHour), fmt.Sprintf("%.0f %%", 100*k.Utilisation), most, health.DescribeGain(c, k))
	}
	return t.Flush()
}
