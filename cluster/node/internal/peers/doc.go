// Package peers holds the connections of a node to the other nodes. It finds the voters, keeps one
// API client for each node that is called, and closes the connections of members that were removed
// or whose certificates have expired.
package peers
