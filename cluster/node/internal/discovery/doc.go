// Package discovery finds the other nodes of a cluster. It joins gossip, searches for voters whose
// addresses have changed while there is no leader, and keeps the voters' addresses in the data
// directory current.
package discovery
