// Package ballast allocates heap memory that the garbage collector counts as live, but that is not resident.
//
// A voter and the crate's engine use it to collect garbage less often. The package is safe for concurrent
// use and starts no goroutines. The caller keeps the ballast reachable, and never reads or writes it.
package ballast
