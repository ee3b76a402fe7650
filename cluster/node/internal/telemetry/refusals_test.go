package telemetry_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/circuit/consensus"
)

// Rejected data appears in the prover's log, with its job and the epoch of its keys. A consensus witness that only
// a device rejects counts as an invalid quorum.
func TestRefusedByTheCluster(t *testing.T) {
	for _, c := range []struct{ what, family, tamper string }{
		{"witness", "consensus", "quorum"}, {"witness", "pruning", "witness"}, {"worker", "consensus", "worker"},
	} {
		var log strings.Builder
		n := &telemetry.Telemetry{Metrics: metrics.New(metrics.Options{}), Self: &self.Self{Log: slog.New(slog.NewTextHandler(&log, nil))}}
		j := &fsm.Job{ID: fsm.JobID{7}, Epoch: 3}
		j.Family = c.family
		n.LeaderObserver().Refused(c.what, j)
		for _, want := range []string{"target=plonky3", "tamper=" + c.tamper, "family=" + c.family, "job=" + j.ID.String(), "epoch=3"} {
			if !strings.Contains(log.String(), want+" ") && !strings.Contains(log.String(), want+"\n") {
				t.Errorf("%v: no %s in %s", c, want, &log)
			}
		}
	}
}

// The label of a rejected consensus witness names the cause.
func TestWitnessTamper(t *testing.T) {
	v := consensus.VariantFor(1)
	for want, change := range map[string]func(*consensus.Witness){
		"vrf":    func(w *consensus.Witness) { w.Ballots[0].VRF.Secret[0]++ },
		"quorum": func(w *consensus.Witness) { w.Ballots = nil },
	} {
		w, err := v.Sample(1, 1)
		if err != nil {
			t.Fatal(err)
		}
		change(w)
		_, err = consensus.Statement(v, w)
		if err == nil {
			t.Fatalf("%s: accepted", want)
		}
		if got := telemetry.WitnessTamper("consensus", err); got != want {
			t.Errorf("%v counts as %s, want %s", err, got, want)
		}
		if got := telemetry.WitnessTamper("pruning", err); got != "witness" {
			t.Errorf("of another family it counts as %s", got)
		}
	}
}

// A series that began with its first refusal would not show that refusal as an increase.
func TestEveryRefusalCodeBeginsAtZero(t *testing.T) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(telemetry.New(&self.Self{}, nil).Metrics)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	exported := map[fault.Code]bool{}
	for _, f := range families {
		for _, series := range f.Metric {
			if f.GetName() == "rpp_cluster_submissions_refused_total" {
				exported[fault.Code(series.Label[0].GetValue())] = true
			}
		}
	}
	for _, code := range fault.Codes() {
		var monitor health.Monitor
		if counted := monitor.Refused(fault.New(code, "refused"), time.Now()); counted != exported[code] {
			t.Errorf("%s: counted is %t, but exported is %t", code, counted, exported[code])
		}
	}
}
