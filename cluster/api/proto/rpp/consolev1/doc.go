// Package consolev1 contains the generated messages that the console's web page exchanges with
// its HTTP endpoints (cluster/monitor/console). The package starts no goroutines.
package consolev1
