// Package leadership gathers what a voter sees of the other voters, and carries out the decisions of the package
// succession. Links probes the links between voters. Watch judges the voters for the status and for every transfer, and
// has a leader that cannot serve hand over. Each has one goroutine on a voter.
package leadership
