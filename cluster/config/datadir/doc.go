// Package datadir describes the data directory of a node, and the identity directory of a user: the
// names of its files, the membership file and the list of peers. docs/formats/member.md has the
// formats.
//
// The Go client imports this package, so it must not depend on the stores, Raft or gossip.
package datadir
