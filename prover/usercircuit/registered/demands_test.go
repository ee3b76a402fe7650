package registered

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"rpp-node/prover/definition"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/usercircuit/shapetest"
)

// demandLines describes what a leader records for some shapes, with ordinary and divided keys.
func demandLines(t *testing.T) string {
	var lines strings.Builder
	for i := range 48 {
		c := shapetest.Copy{LogRows: 10 + i%4*3, Width: 3 + 50*(i%5), PrepWidth: i % 3 * 40, LogBlowup: 1 + i/4%3, Hides: i/12%2 == 1}
		s := c.Body(t)
		if c.PrepWidth > 0 {
			s.PrepCap = make([]merkle.Digest, 1)
		}
		job := must(Estimate(s, definition.EncodeStatement(c.Statement())))
		fmt.Fprintln(&lines, c, job.Cost.PeakBytes, job.FrugalBytes, job.Split.SeatBytes, job.Split.BlockBytes, job.Split.ThreadBytes)
	}
	return lines.String()
}

// The log has these demands, and nodes of different releases and with different CPUs compare them.
func TestRecordedDemandsStayEqual(t *testing.T) {
	want := strings.Split(string(must(os.ReadFile("testdata/demands.txt"))), "\n")
	defer kernels.Use(kernels.Active())
	for _, set := range kernels.Supported() {
		kernels.Use(set)
		for i, got := range strings.Split(demandLines(t), "\n") {
			if got != want[i] {
				t.Errorf("with the kernels %s: got %s, want %s", set, got, want[i])
			}
		}
	}
}
