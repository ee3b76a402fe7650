// Package flat is the instruction set for machines that give each row a thread of its own: columns are
// operands, where the processor's interpreters load them into registers.
//
// prover/air/packet writes it, prover/gpu runs it. Data only, no goroutines.
package flat
