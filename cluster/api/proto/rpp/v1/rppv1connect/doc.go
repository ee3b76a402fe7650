// Package rppv1connect contains the generated clients and handlers of the public services. Other
// code uses them through cluster/api. The package starts no goroutines.
package rppv1connect
