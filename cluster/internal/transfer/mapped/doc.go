// Package mapped reads memory that may be the mapping of a file.
//
// Another program can shorten that file at any time, and its disk can fail. Reading the lost pages then raises SIGBUS,
// which would end the process. Every reader of a caller's traces therefore runs inside Read.
package mapped
