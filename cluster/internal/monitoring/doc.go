// Package monitoring defines the cluster's Prometheus alerts and Grafana dashboards as Go data. The
// command in internal/gen writes them to deploy/prometheus/alerts.yml and docs/dashboards. Tests
// evaluate the same alerts with shorter time windows.
//
// The recording rules in records.go assign each of Prometheus's targets to a cluster. Every alert is
// evaluated for each cluster, and every panel shows the cluster that its reader has chosen.
//
// Every metric that an alert or a panel uses is exported by cluster/monitor/metrics, and every runbook
// section that an alert links to exists. The package starts no goroutines.
package monitoring

//go:generate go run ./internal/gen
