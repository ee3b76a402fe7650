// Package local runs a whole cluster of voters and workers in one process, on the loopback
// interface. 'rpp-node dev', the demo and tests use it.
//
// Each node has its own data directory, certificates, ports and stores. The nodes create the
// cluster, join it and communicate exactly as nodes on separate machines do, so there is no
// second, insecure code path. A new cluster has registered circuits enabled.
//
// A Cluster owns its nodes and their goroutines, and Close stops them all. Kill stops one node
// without notifying the other nodes. Restart starts a node again from its data directory.
package local
