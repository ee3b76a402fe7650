// Package p3 compiles, proves and verifies a circuit that is written in Go, over KoalaBear or BabyBear.
//
// Write each table with an [air.Builder], and pass the tables to [Compile]. The [Circuit] then proves and verifies any
// number of statements. A proof has the bytes that batch-stark of Plonky3 0.8 gives for the same AIRs and configuration.
// docs/use/go.md is the guide, and has the Rust configuration that verifies the default proofs.
//
// The package uses no network, and reads only the system's files about memory. A hiding proof takes its seed from
// crypto/rand. No goroutine outlives a call, but a timer frees its buffers three seconds later. It also
// builds for WebAssembly and Windows.
package p3
