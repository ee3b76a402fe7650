// Package fileio reads and writes the files that are named on the command line.
//
// Every read has a size limit, and the name - means standard input or standard output. Writing
// replaces a regular file atomically.
package fileio
