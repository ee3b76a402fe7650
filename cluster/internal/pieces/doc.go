// Package pieces receives the messages that the workers of a split send to each other, without a new buffer for each
// message. Package api gives its client the option ReuseBuffers. It starts no goroutines.
package pieces
