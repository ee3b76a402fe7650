// Package metrics defines the Prometheus metrics that a node exports. They are held in one struct,
// which its creator registers, and which has a method for each event.
//
// Each label has a fixed set of values, and any other value is counted as "other". Jobs are never
// labels, tenants only in rpp_tenant_*, and nodes only in rpp_node_info and rpp_cluster_node_stopped.
// The series that alerts use are exported as zero from the start.
// docs/metrics.md lists every metric, and a test compares that page with a live scrape.
//
// All methods are safe for concurrent use. The package starts no goroutines.
package metrics
