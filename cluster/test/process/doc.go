// Package process tests clusters of real rpp-node processes under faults. It contains only tests.
// cluster/test/README.md lists the scenarios.
//
// A cluster has three voters and four workers, which make real proofs. Each node has its own disk
// and its own network namespace. A switch in user space (package netlab) connects the nodes, and
// can delay, drop or block frames. While clients submit jobs, the tests kill and pause processes,
// partition the network, fill disks, flip bits and throttle CPUs. They then remove all faults and
// check that the cluster has kept its guarantees.
//
// The gates of pools, attached traces, aggregation and monitoring use plain processes on the loopback interface instead.
//
// The other tests need root, Linux, network namespaces and TAP devices. Without these, they are reported
// as skipped. They run in their own PID and mount namespaces (sandbox_test.go), so they leave no
// processes or mounts behind, even if they are killed.
package process
