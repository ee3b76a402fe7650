// Package jobspec converts between the prover's specs and proof files and the API messages that
// describe them. Nodes, the Go client and offline commands share it, so that all describe a proof
// in the same way. The package also has the table of the kinds of job and their properties (Kind).
package jobspec
