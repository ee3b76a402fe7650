// Package certs has the steps of a certificate request that a node and its callers share: reading a
// request, and checking the chain and the roots in an answer.
package certs
