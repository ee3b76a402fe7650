package telemetry

import (
	"cmp"
	"os"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/internal/recording/tracing"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/platform/kernels"
)

// Telemetry holds the recorders that all parts of a node share.
type Telemetry struct {
	Self    *self.Self
	Metrics *metrics.Metrics
	Tracker *health.Tracker
	Monitor health.Monitor
	Traces  *tracing.Tracer // nil without a collector

	loggedRefusals loggedRefusals
	falseReleases  falseReleases
}

// New makes the metrics and the health tracker. refresh sets the gauges before each scrape.
func New(s *self.Self, refresh func(*metrics.Metrics)) *Telemetry {
	var causes []string
	for _, c := range health.Causes() {
		causes = append(causes, string(c))
	}
	var refusalCodes []string
	for _, c := range health.RefusalCodes() {
		refusalCodes = append(refusalCodes, string(c))
	}
	m := metrics.New(metrics.Options{
		Version: s.Version, Revision: s.Build, Kernels: device.CPUName(kernels.Active()), Routes: api.Routes(), Causes: causes, Refresh: refresh,
		Cluster: s.Cluster, Node: s.Name, Voter: s.Role == identity.Voter, RefusalCodes: refusalCodes,
	})
	h := s.Config.Health
	return &Telemetry{Self: s, Metrics: m, Tracker: health.NewTracker(s.Now, health.Budgets{
		ProverErrorRate: h.ProverErrors, VerifierErrorRate: h.VerifierErrors, VerifierLatency: time.Duration(h.VerifierLatency),
	}, m)}
}

// OpenTraces sends spans to the collector in the configuration, if there is one.
func (tel *Telemetry) OpenTraces() (err error) {
	s := tel.Self
	if s.Config.Log.Traces == "" {
		return nil
	}
	tel.Traces, err = tracing.Open(tracing.Options{
		Endpoint: s.Config.Log.Traces, Cluster: s.Cluster, Node: s.Name, Version: s.Version, Log: s.Log,
		Headers: cmp.Or(os.Getenv("OTEL_EXPORTER_OTLP_TRACES_HEADERS"), os.Getenv("OTEL_EXPORTER_OTLP_HEADERS")),
	})
	return err
}

// Close sends the remaining spans.
func (tel *Telemetry) Close() error {
	if tel.Traces == nil {
		return nil
	}
	return tel.Traces.Close()
}

// Recovered counts an artifact that was missing or damaged and was fetched from another node.
func (tel *Telemetry) Recovered(kind, digest string) { tel.Tracker.Recovered(kind, digest) }

// ReceiptCame counts and logs a voter's answer to a request for a receipt.
func (tel *Telemetry) ReceiptCame(job fsm.JobID, voter fsm.NodeID, outcome string) {
	tel.Metrics.ReceiptCame(outcome)
	tel.Self.Log.Debug("a voter has answered a request for a receipt", "job", job, "voter", voter, "outcome", outcome)
}
