// Package footprint is the model of a participant's memory. It needs only the shapes of a proof.
//
// A layout says which buffers the participant of package shard has, and how large they are. Whole and Frugal follow these
// buffers through the stages of a proof, because a single participant does every step in order. Proof.Participant bounds them for a
// participant of a split, which may get any shard in any step.
package footprint
