// Package fileio reads and writes the files that are named on the command line.
//
// Every read has a size limit, and a file that does not fit in memory is an error. The name - means
// standard input or standard output. Writing replaces a regular file atomically. Kinds recognises the files that a
// command may replace.
package fileio
