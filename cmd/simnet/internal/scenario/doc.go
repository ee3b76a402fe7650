// Package scenario reads scenario files, which describe what simnet runs and at what size. A file
// contains JSON or YAML, regardless of its extension. As in RON (Rusty Object Notation), the JSON
// may contain comments and trailing commas.
//
// Command simnet calls the package. Results depend only on the arguments, and no goroutines are
// started. Every Scenario that Read returns is valid and can be run.
package scenario
