// Package fault defines the errors that users of a cluster see. Each error has a stable code, a
// kind that tells a client how to react, and a remedy that tells a user what to do.
//
// Every package of the cluster creates its user-visible errors with [New]. The API sends them to
// the caller, and the command line maps them to exit codes. Programs should compare codes with
// [Is], because messages and remedies can change between versions.
//
// A code is never removed or reused. The package starts no goroutines.
package fault
