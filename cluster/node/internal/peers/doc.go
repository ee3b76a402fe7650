// Package peers holds the connections of a node to the other nodes. It finds the voters, keeps one
// API client for each node that is called, and closes the connections of members that were removed
// or whose certificates have expired.
//
// The Finder joins gossip, searches for voters whose addresses have changed while there is no leader,
// and keeps the voters' addresses in the data directory current.
package peers
