// Package witness contains the code that the witness files of all families share. It has strict
// readers for the two encodings, human-readable JSON and binary, so that a witness has exactly one
// meaning and one binary form. It also finds the variant that a witness names, and provides the
// pseudorandom stream from which samples are generated.
//
// A family lists its fields and their types, and this package detects malformed files. Every error
// wraps the family's sentinel error, names the location and says how to fix the problem. A declared
// length is checked against a limit and against the remaining input before any memory is allocated
// for it.
//
// Readers and streams are not safe for concurrent use. Parallel work runs in a gadget.Loop.
package witness
