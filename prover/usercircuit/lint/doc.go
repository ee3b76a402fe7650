// Package lint finds mistakes in a circuit without a trace. docs/reference/circuit-checks.md explains each finding to its readers.
//
// [Check] asks three kinds of question about each table:
//
//   - Which constraints and messages apply to some row, and which columns and public values do they read there? The fixed
//     values of a row are substituted, and the cells get pseudo-random values. A polynomial that is not zero vanishes
//     at two such points with a negligible probability. Bit masks over 64 rows select the rows that are worth this work.
//   - Which values can a guard or a count never take? A short enumeration proves that from the constraints on its own cells.
//   - Which values can a count take? A bounded search looks for an example among the cells around one row. It cannot see
//     every argument that spans many rows or tables, so its findings are warnings.
//
// Expressions that are too wide for those steps, and searches that reach a limit, go to a search by classes of cells.
//
// It then adds warnings about what the prover can choose freely, and about repeated constraints. They rest on the
// readers of each column, and on the values of each polynomial at pseudo-random points.
//
// The work is linear in the size of the definition with its values. A report says what a limit left unchecked; limits.go has the limits.
// The result depends only on the arguments. The package starts no goroutines, and no proof depends on it.
package lint
