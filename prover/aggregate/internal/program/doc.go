// Package program builds and runs programs of the machine.
//
// A Builder records operations on cells whose values it never sees, so a program cannot depend on
// its input. Values enter a run only as advice: functions that the builder stores and each run
// calls. Advice is the prover's choice, and only the program's assertions make it trustworthy.
//
// A Program is immutable, and any number of goroutines may run it. The package starts none.
package program
