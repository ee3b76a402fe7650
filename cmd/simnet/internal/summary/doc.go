// Package summary defines the report of a simnet run, in JSON and CSV, and the acceptance checks
// (gates) that decide whether the run passed. docs/formats/simnet-summary.md specifies the format.
//
// Package harness fills in the summaries, and command simnet also calls this package. Results
// depend only on the arguments, and no goroutines are started.
package summary
