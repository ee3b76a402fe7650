package workerstate

import (
	"log/slog"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// A new session starts with a heartbeat and with the reports that no leader has taken. The leader ends every lease
// that a heartbeat omits, so the heartbeat must list a report that has not been sent yet.
func TestHeartbeatListsTheReportsThatItOvertakes(t *testing.T) {
	now := time.Unix(1, 0)
	b, err := New(Config{Devices: []Info{{Name: "w/0"}, {Name: "w/1"}}, Log: slog.New(slog.DiscardHandler), Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	old, renewed := Fence{1, 7}, Fence{2, 1}
	p := &Part{Device: b.Devices[1], fence: old, phase: finished, report: &internalv1.PartReport{Device: "w/1", Fence: old.Message()}}
	b.parts[old], b.reports = p, []*Part{p}
	s := b.OpenSession()
	keep := &internalv1.Directive{Order: internalv1.Order_ORDER_KEEP_COMPUTING, Fence: old.Message(), Renewed: renewed.Message()}
	welcome := &internalv1.Welcome{HeartbeatMs: 1000, LeaseMs: 10000, Directives: []*internalv1.Directive{keep}}
	if err := b.Welcome(s, &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Welcome{Welcome: welcome}}); err != nil {
		t.Fatal(err)
	}
	b.Effects()

	s.QueueHeartbeat(now)
	devices := s.Next().GetHeartbeat().GetDevices()
	if len(devices) != 2 || len(devices[0].Waiting) != 0 || len(devices[1].Waiting) != 1 || FenceOf(devices[1].Waiting[0]) != renewed {
		t.Errorf("the heartbeat before the report lists %v", devices)
	}
	if r := s.Next().GetReport(); FenceOf(r.GetFence()) != renewed {
		t.Fatalf("the second message is not the report: %v", r)
	}
	s.QueueHeartbeat(now)
	if devices := s.Next().GetHeartbeat().GetDevices(); len(devices[1].Waiting) != 0 {
		t.Errorf("the heartbeat after the report lists %v", devices)
	}
}
