// Package custom gives the commands and the cluster one view of a user's own circuit, whatever its field is.
//
// The prover has two instances, for the 31-bit fields and for Goldilocks, and their types differ. Circuit,
// Statement, Key and JobKey are interfaces that both instances implement, with this package's own code. Package
// usercircuit chooses the instance from the first bytes of a definition. Values that come from different definitions
// must not be combined.
//
// This package uses no files, and no goroutine outlives a call.
package custom
