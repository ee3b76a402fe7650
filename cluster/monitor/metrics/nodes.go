package metrics

import "github.com/prometheus/client_golang/prometheus"

// nodes has the names by which the recording rules assign Prometheus's targets to clusters.
type nodes struct {
	cluster string
	stopped *prometheus.GaugeVec
}

func (m *Metrics) newNodes(o Options) nodes {
	m.gauges("rpp_node_info", "Always 1. The labels name this node and its cluster.", "cluster", "node_name").
		WithLabelValues(o.Cluster, o.Node).Set(1)
	return nodes{
		cluster: o.Cluster,
		stopped: m.gauges("rpp_cluster_node_stopped",
			"1 if a worker has shut down cleanly, and 0 for every other node of the cluster. The address is that of listen.api, if it is known. "+
				"Only voters export it.", "cluster", "node_name", "address"),
	}
}

// Node is a voter or a worker of the cluster.
type Node struct {
	Name, Address string
	// Stopped says that the node is a worker that has shut down cleanly.
	Stopped bool
}

// SetNodes replaces the list of the cluster's nodes.
func (m *Metrics) SetNodes(list []Node) {
	m.nodes.stopped.Reset()
	for _, n := range list {
		value := 0.0
		if n.Stopped {
			value = 1
		}
		m.nodes.stopped.WithLabelValues(m.nodes.cluster, n.Name, n.Address).Set(value)
	}
}
