// Package judge reads and checks the licence files of a Go module. Command licences uses it to
// refuse modules whose licence is not allowed, and command release uses it to ship the licence
// texts of the modules in the program. It starts no goroutines.
package judge
