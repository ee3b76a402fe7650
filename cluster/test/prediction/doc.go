// Package prediction tests users' own circuits on a cluster of processes on the loopback interface. Its gates count the
// bytes that the nodes move, and compare the predicted memory with real proofs of random circuits.
//
// The package has only tests, which need no privileges. 'make gate-prediction' runs the gates (cluster/test/README.md).
package prediction
