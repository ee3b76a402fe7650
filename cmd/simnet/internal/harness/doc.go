// Package harness runs simnet scenarios. It starts a cluster in this process or connects to a
// running cluster, requests proofs of quorums, runs the attacks, and records the results.
//
// Command simnet calls it. Each goroutine exits before the call that started it returns, except
// that the nodes of a cluster run until the cluster stops.
package harness
