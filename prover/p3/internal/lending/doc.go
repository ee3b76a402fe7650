// Package lending lets the calls of package p3 take turns on a GPU. It keeps the drivers out of programs that import only p3.
//
// It starts no goroutine. Only the call that has the turn uses the device, and it wipes the device before it passes it on.
package lending
