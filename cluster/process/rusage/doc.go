// Package rusage interprets the resource usage and the resource limits (ulimit) that the operating system
// reports for a process. Workers use it for their devices, and commands and clients for themselves. It imports no
// other package of this module.
package rusage
