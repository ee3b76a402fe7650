// Package ptx translates PTX, NVIDIA's GPU assembly language, to C, one instruction at a time.
//
// It follows the PTX ISA for the integer instructions that clang and our inline assembly produce.
// Anything else is an error, and so is an operand of the wrong width. Each kernel becomes a C
// function that runs one thread, and that counts its instructions and its accesses to global
// memory. The stand-in's file kernel.h declares what that code needs.
//
// Only the command standin imports this package. It starts no goroutines.
package ptx
