// Package servers computes the latency of a split on more workers and cores than this machine has.
//
// Each participant is a new process that runs the product's prover on one thread, and records the CPU time of each of its
// steps. Package span schedules every parallel loop on the modelled cores. A transfer has the cost for each byte that a
// worker on this machine would report. The model ignores memory bandwidth. The package works only on Linux.
package servers
