package workerstate

import (
	"log/slog"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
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

// A leader of 0.9.0 fails an attached job at once after a bad feed. It would retry a stored job for ever.
func TestLeakOfAnAttachedJobIsReportedAsABadFeed(t *testing.T) {
	const invalid, unavailable = internalv1.Outcome_OUTCOME_INVALID_WITNESS, internalv1.Outcome_OUTCOME_UNAVAILABLE
	for name, c := range map[string]struct {
		attached *Attachment
		code     fault.Code
		want     *internalv1.PartReport
	}{
		"an attached leak": {new(Attachment), fault.CodeWeakness, &internalv1.PartReport{Outcome: unavailable, Code: string(fault.CodeBadFeed), Reason: scheduler.ReasonLeak + "why"}},
		"a stored leak":    {nil, fault.CodeWeakness, &internalv1.PartReport{Outcome: invalid, Code: string(fault.CodeWeakness), Reason: "why"}},
		"a broken row":     {new(Attachment), fault.CodeInvalidWitness, &internalv1.PartReport{Outcome: invalid, Code: string(fault.CodeInvalidWitness), Reason: "why"}},
	} {
		b := newBench(t, false)
		p := b.add(&Part{fetched: true, Attached: c.attached})
		b.Effects()
		b.RunDone(p, nil, &device.Error{Outcome: device.InvalidWitness, Code: c.code, Reason: "why"})
		if got := p.report; got.Outcome != c.want.Outcome || got.Code != c.want.Code || got.Reason != c.want.Reason {
			t.Errorf("%s: the report is %v, want %v", name, got, c.want)
		}
	}
}
