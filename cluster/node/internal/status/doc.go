// Package status reports the state and health of a node and of its cluster. Local describes the
// node itself, for /health, gossip and the reports to the leader. Cluster combines the replicated
// state, gossip and the leader's view into the cluster's status, its history and the gauges of the
// metrics.
//
// The history is the last hour of queue, latency and refusal statistics, for the console's charts. The
// leader takes Samples in memory, and the other voters copy them, so that they survive an election. Their
// number is bounded even if clocks or peers are wrong. The LoadRecorder writes the load of the cluster
// to the leader's disk, and serves it to the capacity planner.
package status
