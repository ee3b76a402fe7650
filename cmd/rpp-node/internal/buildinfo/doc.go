// Package buildinfo describes this build of the program: its version, its commit, and the features
// that its build tags select.
package buildinfo
