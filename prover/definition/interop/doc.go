// Package interop reads and writes the JSON files in which this project exchanges circuits and
// instances with an unmodified Plonky3: rpp-circuit-1 and rpp-instance-1 (docs/formats/circuit.md).
// Decoding is strict. Unknown keys, non-canonical integers and sizes above the limits are errors,
// and each error names its location.
//
// The package starts no goroutines and opens no files. The caller supplies the bytes, and a
// function to read the separate file in which a circuit may keep its tables.
package interop
