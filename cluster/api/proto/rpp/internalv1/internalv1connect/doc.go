// Package internalv1connect contains the generated clients and handlers of the services between
// nodes. Other code uses them through cluster/api. The package starts no goroutines.
package internalv1connect
