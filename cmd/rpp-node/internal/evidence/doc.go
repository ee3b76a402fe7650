// Package evidence writes and reads evidence bundles. A bundle is an archive of files with a
// manifest of their digests, signed by the user who collected them. docs/formats/evidence.md
// specifies the format.
//
// The package is used by the command line. It has no global state and starts no goroutines.
package evidence
