// Package wait lets a goroutine sleep in a way that its context can end.
package wait
