// Package intern finds equal values in a growing list, so that an expression graph stores each
// node once (hash consing). It does the job of a map from value to position, but is several times
// faster for graph nodes, because it hashes with one multiplication and does not copy the values.
//
// The hash has a secret key for each process, like that of a Go map, so a crafted circuit cannot
// cause collisions. No result depends on the key.
//
// Called by prover/air and prover/air/packet. It starts no goroutines, and an Index is not safe
// for concurrent use.
package intern
