// Package rppv1 contains the messages of the public API, for jobs, the cluster and keys. It is
// generated from the .proto files in this folder, which document each field. cluster/api
// validates the messages. The package starts no goroutines.
package rppv1
