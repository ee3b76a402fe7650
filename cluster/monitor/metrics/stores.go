package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// stores is the state of the disks below a node's stores.
type stores struct{ stalled, sync *prometheus.GaugeVec }

var storeNames = set{"data", "raft"}

func (m *Metrics) newStores() stores {
	return stores{
		stalled: m.gauges("rpp_cluster_disk_stalled", "1 while the disk of a store (data or raft) completes no write.", "store"),
		sync:    m.gauges("rpp_cluster_disk_sync_seconds", "Median time of the last five probes of a store, each a small synced write.", "store"),
	}
}

// SetStore sets whether the disk of a store is stalled, and how long a sync usually takes.
func (m *Metrics) SetStore(name string, stalled bool, sync time.Duration) {
	value := 0.0
	if stalled {
		value = 1
	}
	m.stores.stalled.WithLabelValues(storeNames.of(name)).Set(value)
	m.stores.sync.WithLabelValues(storeNames.of(name)).Set(sync.Seconds())
}
