// Package wire implements the canonical binary encoding of the state machine's commands and
// snapshots. A Coder visits the fields of a value and either writes or reads them. One function
// therefore describes both directions, and they cannot become inconsistent.
//
// Integers are little-endian and have a fixed width. Strings, byte strings and lists begin with
// their length (u32). The length is checked against its limit before anything is allocated. It is
// also checked when writing, so that everything written can be read back. Each value has exactly
// one encoding.
//
// A Coder keeps its first error. After an error, reads return zeros and writes do nothing. A
// Coder is not safe for concurrent use.
//
// The worker's device protocol has a format of its own, and uses a Coder only to read its frames.
package wire
