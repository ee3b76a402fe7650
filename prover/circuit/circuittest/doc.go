// Package circuittest checks that the circuits of all families refuse false statements.
//
//   - A Case is an attempt to prove a false statement. Each family builds its cases in a package
//     of its own (pruningtest is the model), and registers them in a file family_NAME_test.go here.
//   - Suite has the checks of encodings, traces and table shapes that the tests of each family call.
//   - A Fixture lists a family's small samples and the layout of its public values.
//   - Inspect reports every fault in a set of traces, whereas air.Check stops at the first fault.
//   - Loose changes every cell and reports the cells that no constraint binds.
//   - Mutants lists the constraints and lookups that could be removed from a circuit, and Kills
//     says which removals a case would notice. A Forger builds the case that notices a removal: it
//     changes a cell that the missing constraint binds, and follows the change until everything
//     else is satisfied.
//
// Only tests import this package. Its own tests cover every family of the registry, but its code
// knows no family. Values belong to one goroutine, and the package starts no goroutines.
package circuittest
