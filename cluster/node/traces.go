package node

import (
	"cmp"
	"os"
	"time"

	"rpp-node/cluster/internal/tracing"
	"rpp-node/cluster/worker/device"
)

// openTraces has spans sent to the collector that the configuration names, if it does.
func (n *Node) openTraces() (err error) {
	endpoint := n.cfg.Config.Log.Traces
	if endpoint == "" {
		return nil
	}
	n.traces, err = tracing.Open(tracing.Options{
		Endpoint: endpoint, Cluster: n.member.Cluster, Node: n.member.Name, Version: n.cfg.Version, Log: n.log,
		Headers: cmp.Or(os.Getenv("OTEL_EXPORTER_OTLP_TRACES_HEADERS"), os.Getenv("OTEL_EXPORTER_OTLP_HEADERS")),
	})
	if err == nil {
		n.onClose("traces", n.traces.Close)
	}
	return err
}

// traceProof records a proof that a device has made, and its stages.
func (n *Node) traceProof(job [32]byte, name string, from, to time.Time, stages []device.StageUsage) {
	if n.traces == nil {
		return
	}
	s := tracing.Span{Job: job, Name: "prove", From: from, To: to, Attributes: []string{"device", name}}
	for _, x := range stages {
		s.Steps = append(s.Steps, tracing.Step{Name: x.Name, Took: x.Wall})
	}
	n.traces.Record(s)
}
