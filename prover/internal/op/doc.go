// Package op defines the instruction set of the interpreters in package packet. The compiler, the
// portable interpreter and the generator of the assembly interpreters all use it.
//
// An instruction has four 32-bit words: the operation with its flags, the destination and two
// operands. Operands and destinations are register offsets. A register holds one value for each row
// of a packet. Every operation except Load also leaves its result in the accumulator. The next
// operation can use the accumulator as an operand, so a value that is read only once does not have
// to go through memory.
//
// The package contains only data and starts no goroutines.
package op
