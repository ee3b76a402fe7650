// Package prefault shortens the start of the program that imports it. The program's packages, mostly libraries, fill
// some MiB of the Go heap while they are initialised, and the page faults for that memory take a seventh of the start.
// On Linux, one short-lived goroutine takes those faults on another core.
//
// Go initialises a package as soon as its imports are ready, so this package must import nothing above syscall.
package prefault
