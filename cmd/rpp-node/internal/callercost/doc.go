// Package callercost predicts what a proof costs the program that asks for it through the Rust crate: the memory of that
// program together with its engine, and the time from its call to the verified proof. 'circuits inspect' and the capacity
// planner show these figures (docs/internals/planner.md#the-caller).
//
// A first proof includes the set-up of the preprocessed columns, and finds no key at its prover. A later proof has both.
// The package does no I/O, and all its results are predictions.
package callercost
