// Package demo implements 'rpp-node demo', which proves and verifies a sample of every circuit
// family, on a temporary local cluster or in one process.
package demo
