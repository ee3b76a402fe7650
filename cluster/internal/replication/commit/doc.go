// Package commit writes commands to the replicated log, and makes reads of the replicated state
// consistent. Every part of a node that changes the cluster's state goes through it.
//
// It uses neither sockets nor files, so the virtual-time tests run it unchanged.
package commit
