package workerstate

import (
	"log/slog"
	"testing"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

func TestReportsAreBoundedByBytes(t *testing.T) {
	b := &State{cfg: Config{Log: slog.New(slog.DiscardHandler)}, parts: map[Fence]*Part{}}
	for n := range uint64(3) {
		p := &Part{Device: &Device{}, fence: Fence{1, n}, phase: finished, report: &internalv1.PartReport{ProofFile: make([]byte, MaxReportBytes/2)}}
		b.parts[p.fence] = p
		b.reports = append(b.reports, p)
	}
	b.trimReports()
	if len(b.reports) != 2 || b.reports[0].fence != (Fence{1, 1}) {
		t.Errorf("%d reports are kept, want two", len(b.reports))
	}
}
