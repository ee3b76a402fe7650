// Package machine reads how much memory the machine, and the container of this process, still have. It imports no
// other package of this module, and is safe for concurrent use.
package machine
