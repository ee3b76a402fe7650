// Package leadership gathers what a voter sees of the other voters, and carries out the decisions of the package
// succession. Links probes the links between voters. Watch judges the voters for the status and for every transfer, and
// has a leader hand over if it cannot serve or is too slow. Each has one goroutine on a voter.
package leadership
