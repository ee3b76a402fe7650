// Package owncircuit reads the files of a user's own circuit, prepares them for a cluster, and makes a
// sample of such files. The commands and the demo use it. The package starts no goroutines.
package owncircuit
