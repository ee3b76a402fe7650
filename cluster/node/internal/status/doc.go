// Package status reports the state and health of a node and of its cluster. Local describes the
// node itself, for /health, gossip and the reports to the leader. Cluster combines the replicated
// state, gossip and the leader's view into the cluster's status, its history and the gauges of the
// metrics.
package status
