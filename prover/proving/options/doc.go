// Package options declares proving.Options and the types of its fields, and converts them for package engine.
//
// The promised packages proving and aggregate both take these options, and share the conversion. Its functions would be
// promised if package proving exported them. This package is not promised, but the exported fields and methods of its types are.
package options
