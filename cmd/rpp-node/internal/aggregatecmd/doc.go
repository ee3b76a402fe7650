// Package aggregatecmd is the command "aggregate", which turns proofs into one proof on this machine.
// It also has the result that all commands print for an aggregate.
package aggregatecmd
