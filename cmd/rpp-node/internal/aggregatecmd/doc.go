// Package aggregatecmd is the command "aggregate", which turns proofs into one proof on this machine.
// It also has the result that "aggregate", "verify" and "demo" print for an aggregate.
package aggregatecmd
