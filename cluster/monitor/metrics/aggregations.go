package metrics

import "github.com/prometheus/client_golang/prometheus"

// aggregations describes the aggregation of proofs.
type aggregations struct {
	retained      *prometheus.GaugeVec
	disagreements prometheus.Counter
}

func (m *Metrics) newAggregations() aggregations {
	a := aggregations{
		retained: m.gauges("rpp_cluster_aggregations",
			"Number of aggregations that are unfinished (accepted) or still retained, by state. It is 0 on a worker.", "state"),
		disagreements: m.counter("rpp_cluster_verifier_disagreements_total",
			"Number of nodes of aggregations that refused a released proof while this node was the leader. Any value above 0 is an incident."),
	}
	for _, state := range aggregationStates {
		a.retained.WithLabelValues(state)
	}
	return a
}

// SetAggregations sets the number of aggregations in a state.
func (m *Metrics) SetAggregations(state string, count int) {
	m.aggregations.retained.WithLabelValues(aggregationStates.of(state)).Set(float64(count))
}

// VerifiersDisagreed counts a node of an aggregation that refused a proof that the voters had verified.
func (m *Metrics) VerifiersDisagreed() { m.aggregations.disagreements.Inc() }
