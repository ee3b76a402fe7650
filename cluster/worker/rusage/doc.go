// Package rusage interprets the resource usage that the operating system reports for a process. Workers use
// it for their devices, and commands for themselves. It imports only the standard library.
package rusage
