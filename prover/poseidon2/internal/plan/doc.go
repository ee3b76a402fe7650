// Package plan defines how the Poseidon2 vector kernels lay out their state and constants: which
// lanes the partial rounds process singly and which in pairs, and the position of each constant in
// the kernels' table. The kernel generator and the code that fills the table both follow this
// layout. All functions are pure functions of the internal diagonals.
package plan
