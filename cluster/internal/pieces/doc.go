// Package pieces receives the messages that the workers of a split send to each other, without a new buffer for each
// message. Package api gives its client the interceptor ReuseBuffers. It starts no goroutines.
package pieces
