package workerstate

import (
	"log/slog"
	"testing"
	"time"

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

func TestSlowedProofsDoNotLowerTheOfferedRate(t *testing.T) {
	d := &Device{Rates: map[string]float64{"slowed": 1000, "faster": 1000}, calibrated: map[string]float64{}}
	for range 20 {
		d.updateRate("slowed", 10, time.Second)
		d.updateRate("faster", 2000, time.Second)
	}
	if rates := d.offer().Rates; rates["slowed"] != 1000 || rates["faster"] < 1900 {
		t.Errorf("the device offers %v", rates)
	}
}
