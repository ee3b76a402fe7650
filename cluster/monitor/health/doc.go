// Package health assesses the health of a node and its cluster, and serves the HTTP endpoints
// /status/node, /status/cluster, /health, /health/live, /health/ready and /metrics.
//
// Voters and workers report the results of proving and verification to a Tracker, which compares
// the last ten minutes with the error and latency budgets. All other inputs come through the
// interfaces in Sources. A node that exceeds a budget is degraded but stays ready, because it can
// still serve, and taking it out of service would only add load to other nodes.
//
// The cluster has one assessment, which the leader computes from its status with Assess. The
// status commands, /health, the console and the metrics all show these findings. Each finding has
// a Cause, which determines the remedy, and a start time, which a Monitor keeps.
//
// Golden files fix the JSON field names, because dashboards and scripts read them. The package
// starts no goroutines; the handlers run on the server's goroutines.
package health
