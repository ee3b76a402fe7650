// Package upload sends a large witness as a field of a protobuf request, without copying it into the message first.
//
// A caller wraps a call of an api.Client in Call, and the client passes each HTTP request through Complete. The
// package starts no goroutines.
package upload
